namespace Keelson.NodeAgent.Values;

/// <summary>A path that stays below its folder, unless links lead out.</summary>
internal sealed record RelativePath
{
    private RelativePath(string text) => Text = text;

    public string Text { get; }

    public static bool IsValid(string text) =>
        !text.StartsWith('/') && !text.Contains('\0') && !text.Split('/').Contains("..");

    /// <exception cref="InvalidTextException">The text is not valid.</exception>
    public static RelativePath Of(string text) => IsValid(text) ? new(text)
        : throw new InvalidTextException("a relative path without '..'", text);

    public string In(string folder) => Path.Join(folder, Text);

    public override string ToString() => Text;
}
