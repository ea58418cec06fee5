/** A promise that knows whether the program has asked for its outcome. */
export class Outcome<T> extends Promise<T> {
  isRead = false;

  // oxlint-disable-next-line unicorn/no-thenable
  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null, onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isRead = true;
    return super.then(onValue, onError);
  }
}
