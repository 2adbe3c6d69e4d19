import { status } from "@grpc/grpc-js";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import {
  SUBSCRIPTION_TOPICS,
  SUBSCRIPTION_WAYS,
  type SetSubscription,
  type SubscriptionWay,
} from "../../../model/events/subscription.ts";
import type { ListSubscriptionsReply } from "../../../proto/gen/gpumesh/v1/ListSubscriptionsReply.ts";
import type { ListSubscriptionsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListSubscriptionsRequest.ts";
import type { SetSubscriptionReply } from "../../../proto/gen/gpumesh/v1/SetSubscriptionReply.ts";
import type { SetSubscriptionRequest__Output } from "../../../proto/gen/gpumesh/v1/SetSubscriptionRequest.ts";
import { hasMeshRole, type Principal } from "../../../model/users/principal.ts";
import { personalName } from "../../../model/users/user.ts";
import { seal, SUBSCRIPTION_OWNER } from "../../security/sealing.ts";
import type { ApiContext } from "../api-context.ts";
import { authorityKeyOf, checkName, checkRequestId, freshStore, resultOf, storeOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";

const PLACE_LENGTH_MAX = 4_096;
export const PERSONAL_MAX = 3;

export async function setSubscription(
  context: ApiContext,
  request: SetSubscriptionRequest__Output,
  by: Principal,
): Promise<SetSubscriptionReply> {
  const { requestId, way } = request;
  checkRequestId(requestId);
  if (way !== "") checkName(request.name);
  const store = storeOf(context);
  const admitted = hasMeshRole(by, "owner") ? request : asPersonal(context, request, by);
  const { name } = admitted;
  const wish = way === "" ? null : wishOf(admitted, authorityKeyOf(store));
  await resultOf(
    store.propose({ kind: "setSubscription", at: context.now(), requestId, name, wish, by: by.name }),
  );
  return {};
}

/** A command runs as the daemon, and a webhook is called from inside the mesh's network. So other users get only mail. */
function asPersonal(
  context: ApiContext,
  request: SetSubscriptionRequest__Output,
  user: Principal,
): SetSubscriptionRequest__Output {
  const name = personalName(user.name, request.name);
  if (request.way === "") return { ...request, name };
  const isAboutOwnJobs =
    (request.user || user.name) === user.name && request.on.every((topic) => /^job\b/.test(topic));
  if (request.way !== "mail" || !isAboutOwnJobs)
    throw new CallError(
      status.PERMISSION_DENIED,
      `only owners set webhooks, commands, and notifications of more than their own jobs; for mail about your jobs: gpumesh notify add ${request.name} --mail ADDRESS`,
    );
  const others = storeOf(context)
    .view()
    .mesh?.subscriptions?.filter((one) => one.setBy === user.name && one.name !== name);
  if ((others?.length ?? 0) >= PERSONAL_MAX)
    throw unfit(`you have ${PERSONAL_MAX} notifications: remove one first; see gpumesh notify list`);
  return { ...request, name, user: user.name };
}

export async function listSubscriptions(
  context: ApiContext,
  _request: ListSubscriptionsRequest__Output,
  caller: Principal,
): Promise<ListSubscriptionsReply> {
  const { mesh } = (await freshStore(context)).view();
  const seesAll = hasMeshRole(caller, "operator");
  const subscriptions =
    mesh?.subscriptions?.filter(({ name }) => seesAll || name === personalName(caller.name, name)) ?? [];
  return {
    subscriptions: subscriptions.map(({ name, on, user = "", way, shown, setBy, setAt, trouble }) => ({
      name,
      on: [...on],
      user,
      way,
      shown,
      setBy,
      setAtMs: setAt,
      failure: trouble?.message ?? "",
      failedAtMs: trouble?.at ?? 0,
      failures: trouble?.times ?? 0,
    })),
  };
}

function wishOf(
  { name, on, user, way: asked, place }: SetSubscriptionRequest__Output,
  authorityKey: string,
): SetSubscription["wish"] {
  const way = SUBSCRIPTION_WAYS.find((one) => one === asked);
  if (way === undefined) throw unfit(unknownName("way", asked, SUBSCRIPTION_WAYS));
  const unknown = on.find((topic) => !SUBSCRIPTION_TOPICS.includes(topic));
  if (unknown !== undefined) throw unfit(unknownName("kind of event", unknown, SUBSCRIPTION_TOPICS));
  if (on.length === 0) throw unfit("give the events to subscribe to, such as job.failed or node");
  if (place.length > PLACE_LENGTH_MAX || /[\0\r\n]/.test(place))
    throw unfit(`the destination must be one line of at most ${PLACE_LENGTH_MAX} characters`);
  const shown = shownOf(way, place);
  const sealed = seal(authorityKey, { owner: SUBSCRIPTION_OWNER, name }, place);
  return { on: [...new Set(on)], ...(user === "" ? {} : { user }), way, sealed, shown };
}

/** The part of the destination that users may see. Throws a CallError if nothing could be sent there. */
function shownOf(way: SubscriptionWay, place: string): string {
  switch (way) {
    case "webhook": {
      const url = URL.parse(place);
      if (url === null || !/^https?:$/.test(url.protocol) || url.username !== "")
        throw unfit(
          "the webhook must be a full URL without a user name, such as https://hooks.example.com/services/T0/B0/X",
        );
      return url.host;
    }
    case "mail":
      if (/^[^\s<>,;:"@]+@[\w.-]+$/.test(place)) return place;
      throw unfit(`${JSON.stringify(place)} is not an email address such as ops@example.com`);
    case "command":
      if (place.trim() !== "") return "";
      throw unfit("give a command line, such as /usr/local/bin/page-me");
  }
}

function unfit(message: string): CallError {
  return new CallError(status.INVALID_ARGUMENT, message);
}
