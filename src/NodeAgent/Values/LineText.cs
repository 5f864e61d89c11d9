namespace Keelson.NodeAgent.Values;

/// <summary>Text that stays within its line of a file or of an HTTP request.</summary>
internal sealed record LineText
{
    private LineText(string text) => Text = text;

    public string Text { get; }

    public static bool IsValid(string text) =>
        !text.Any(static character => char.IsControl(character) && character != '\t');

    /// <exception cref="InvalidTextException">The text is not valid.</exception>
    public static LineText Of(string text) => IsValid(text) ? new(text)
        : throw new InvalidTextException("text without control characters", text);

    public override string ToString() => Text;
}
