namespace Keelson.NodeAgent.Values;

/// <summary>A type of file system. It becomes part of a program's name, as in mkfs.ext4.</summary>
internal sealed record FileSystemType
{
    private FileSystemType(string text) => Text = text;

    public string Text { get; }

    public static bool IsValid(string text) =>
        text is [not ('-' or '.'), ..]
        && text.All(static character => char.IsAsciiLetterOrDigit(character) || "._-".Contains(character));

    /// <exception cref="InvalidTextException">The text is not valid.</exception>
    public static FileSystemType Of(string text) => IsValid(text) ? new(text)
        : throw new InvalidTextException("a type of file system", text);

    public override string ToString() => Text;
}
