using System.Globalization;
using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Tools.Backups;
using Keelson.Tools.Changes;

namespace Keelson.Cli.Flags;

/// <summary>Which moment of a backup a command restores, and whether it only lists or serves it.</summary>
internal sealed class MomentFlags
{
    private readonly S3Flags _s3 = new();

    public Option<string> At { get; } = Define.Flag<string>(
        "--at", "Time or revision of a continuous backup, such as 14:05, 90m or 48213. Defaults to its last moment.")
        .Accepting(static text => Parse(text) is not null, $"a revision, or {PastTime.Expected}")
        .Refusing(static text => text is ['0', _, _, _] && text.All(char.IsAsciiDigit)
            ? $"may be a revision or a time: write {text.TrimStart('0')} or {text.Insert(2, ":")}"
            : PastTime.FindDoubt(text, TimeProvider.System));

    public Option<bool> Lists { get; } = Define.Switch("--list", "Only list the moments that the folder has.");

    public Option<bool> Serves { get; } = Define.Switch(
        "--serve", "Only serve the backup, or a stopped store's folder, read-only and on this machine, until Ctrl+C.");

    public void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Common, At, Lists, Serves);
        _s3.AddTo(command, HelpGroup.Store);
    }

    /// <summary>For a command that only reads a moment.</summary>
    public void AddChoiceTo(Command command)
    {
        command.AddFlags(HelpGroup.Backup, At);
        _s3.AddTo(command, HelpGroup.Backup);
    }

    /// <summary>The name of one of those flags that was given; null for none.</summary>
    public string? FindChoice(ParseResult flags) =>
        _s3.Options.Prepend(At).FirstOrDefault(option => flags.GetResult(option) is { Implicit: false })?.Name;

    /// <param name="find">Returns the value of an option for S3 or the key; null for none.</param>
    public RestoreInput Read(ParseResult flags, string source, Func<Option, string?> find) => new(
        source,
        flags.GetValue(At) is { } text ? Parse(text)! : new RestoreOptions(),
        url => _s3.Read(url, find),
        () => _s3.FindKeyFile(find));

    private static RestoreOptions? Parse(string text)
    {
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long revision))
        {
            return revision > 0 ? new RestoreOptions { AtRevision = new Revision(revision) } : null;
        }

        return PastTime.ParseEnd(text, TimeProvider.System) is { } time ? new RestoreOptions { AtTime = time } : null;
    }
}
