namespace Keelson.NodeAgent.Values;

/// <summary>The name of exactly one entry of a folder, or of one cgroup.</summary>
internal sealed record PathSegment
{
    private PathSegment(string text) => Text = text;

    public string Text { get; }

    public static bool IsValid(string text) => text is not ("" or "." or "..") && !text.AsSpan().ContainsAny('/', '\0');

    /// <exception cref="InvalidTextException">The text is not valid.</exception>
    public static PathSegment Of(string text) => IsValid(text) ? new(text)
        : throw new InvalidTextException("a file's name", text);

    public string In(string folder) => Path.Join(folder, Text);

    public override string ToString() => Text;
}
