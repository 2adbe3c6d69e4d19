// Original file: proto/gpumesh/v1/remote-shell.proto


export interface ShellExit {
  'code'?: (number);
  'reason'?: (string);
}

export interface ShellExit__Output {
  'code': (number);
  'reason': (string);
}
