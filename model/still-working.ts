/** Begins the message of an UNAVAILABLE that is no failure, such as `still copying …`. The client shows it, and repeats its call without a time limit. */
export const STILL_WORKING = "still ";
