using System.Text;
using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Tools.Keys;
using Keelson.Tools.Keys.Lines;
using Keelson.Tools.Keys.Sources;

namespace Keelson.Cli.Flags;

/// <summary>What the reading commands of <c>keelson keys</c> share: the store, and the moment of a backup.</summary>
internal sealed class KeySourceFlags
{
    private readonly MomentFlags _moment = new();

    private readonly Argument<string> _store = new("store")
    {
        Description = "A store's directory, closed or of a running program; a snapshot; a continuous backup's folder "
            + "or URL; a server's address; or a connection string.",
    };

    public KeySourceFlags(Command command)
    {
        command.Add(_store);
        _moment.AddChoiceTo(command);
    }

    public static Option<string> Prefix() => Define.Text("--prefix", "", "Only the keys that begin with this.");

    public static Option<long> RevisionFlag(string name, string description) =>
        Define.Flag<long>(name, description).Between(1, long.MaxValue - 1, "a revision");

    public static Revision? RevisionOf(ParseResult flags, Option<long> option) =>
        flags.GetValue(option) is > 0 and var number ? new Revision(number) : null;

    /// <param name="names">The first is the default.</param>
    public static Option<string> Format(params string[] names) =>
        Define.Text("--format", names[0], $"One of {string.Join(", ", names)}.")
            .Accepting(names.Contains, string.Join(" or ", names));

    public static KeyFormat FormatOf(ParseResult flags, Option<string> option) => flags.GetValue(option) switch
    {
        "text" => KeyFormat.Text,
        "raw" => KeyFormat.Raw,
        _ => KeyFormat.JsonLines,
    };

    /// <summary>An argument has the escapes of a list, since it could not hold all bytes otherwise.</summary>
    /// <exception cref="FormatException">A backslash begins no escape.</exception>
    public static Bytes ParseKey(string text) => EscapedText.ReadField(Encoding.UTF8.GetBytes(text));

    /// <exception cref="FormatException">The text names nothing.</exception>
    public static StoreName ParseStore(string text) =>
        StoreName.Parse(text, Environment.GetEnvironmentVariable(StoreName.PasswordVariable));

    /// <summary>Opens the store for the time of a command.</summary>
    public async Task<int> UseAsync(ParseResult flags, Func<OpenedStore, Task<int>> command, CancellationToken stop)
    {
        StoreName name = ParseStore(flags.GetRequiredValue(_store));
        OpenedStore source = await StoreOpener.OpenForReadingAsync(
            name,
            _moment.Read(flags, name.Text, option => flags.GetValue<string?>(option.Name)),
            _moment.FindChoice(flags),
            stop);
        return await KeysRunner.ReadAsync(source, () => command(source));
    }
}
