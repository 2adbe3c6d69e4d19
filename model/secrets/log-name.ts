/** A file with such a name is masked for other users. Any other is never altered. */
export const LOG_NAME = /\.(?:log|out|err)$|(?:^|\/)std(?:out|err)[^/]*$/;
