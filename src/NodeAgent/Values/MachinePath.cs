namespace Keelson.NodeAgent.Values;

/// <summary>An absolute path, which no program takes for an option and no system call cuts short.</summary>
internal sealed record MachinePath
{
    private MachinePath(string text) => Text = text;

    public string Text { get; }

    public static bool IsValid(string text) => text.Length > 0 && !text.Contains('\0');

    /// <exception cref="InvalidTextException">The text is not valid.</exception>
    public static MachinePath Of(string text) => IsValid(text) ? new(Path.Combine("/", text))
        : throw new InvalidTextException("a path", text);

    public override string ToString() => Text;
}
