using Keelson.Rpc.Certificates;

namespace Keelson.Hosting.Local;

/// <summary>
/// What a running master or node has to tell <c>keelson status</c>, which prints each trouble as a warning. Each has a
/// file of its own in the data directory, so the components that report them share no state.
/// </summary>
/// <param name="warn">Is told if a file cannot be changed, as on a full disk.</param>
internal sealed class Troubles(string directory, Action<string> warn)
{
    public const string FolderName = "troubles";
    public const string Suffix = ".trouble";

    private const int TextLengthMax = 1000;

    public static Trouble[] ReadAll(string directory) =>
    [
        .. FilesIn(directory).Select(path => Find(directory, Path.GetFileNameWithoutExtension(path))).OfType<Trouble>(),
    ];

    /// <summary>Null unless a trouble is reported under this key.</summary>
    public static Trouble? Find(string directory, string key) =>
        FileOf(key).Read(directory) is [var topic, var text, var advice] ? new Trouble(topic, text, advice) : null;

    /// <summary>Reports a trouble until it is cleared. Repeating it writes nothing.</summary>
    /// <param name="key">Names the trouble, and is part of a file's name. One caller at a time may use a key.</param>
    public void Report(string key, Trouble trouble) => Change(() =>
    {
        string text = trouble.Text.Length > TextLengthMax ? $"{trouble.Text[..TextLengthMax]}…" : trouble.Text;
        string[] lines = [trouble.Topic, text, trouble.Advice];
        PrivateFiles.CreateDirectory(Path.Combine(directory, FolderName));
        FileOf(key).Write(directory, lines.Select(static line => line.ReplaceLineEndings(" ")));
    });

    /// <summary>Reports a trouble, or clears it if it is null.</summary>
    public void Set(string key, Trouble? trouble)
    {
        if (trouble is null)
        {
            Clear(key);
        }
        else
        {
            Report(key, trouble);
        }
    }

    public void Clear(string key) => Change(() =>
    {
        if (FileOf(key).IsIn(directory))
        {
            File.Delete(FileOf(key).PathIn(directory));
        }
    });

    /// <summary>A start clears all troubles. The troubles that still exist are then reported again.</summary>
    public void ClearAll() => Change(() => Array.ForEach(FilesIn(directory), File.Delete));

    private static HintFile FileOf(string key) => new(Path.Combine(FolderName, key + Suffix));

    private static string[] FilesIn(string directory)
    {
        string folder = Path.Combine(directory, FolderName);
        return Directory.Exists(folder)
            ? [.. Directory.GetFiles(folder, $"*{Suffix}").Order(StringComparer.Ordinal)]
            : [];
    }

    private void Change(Action change)
    {
        try
        {
            change();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            warn($"{Path.Combine(directory, FolderName)} was not updated: {exception.Message}");
        }
    }
}
