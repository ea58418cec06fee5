window.coordination = {
  watchVisibility(page) {
    document.addEventListener("visibilitychange", () => page.invokeMethodAsync("SetVisible", !document.hidden));
  },
  focusContent() {
    document.getElementById("content").focus();
  }
};
