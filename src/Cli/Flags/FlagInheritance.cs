using System.CommandLine;
using System.CommandLine.Parsing;
using System.Runtime.CompilerServices;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>Marks flags that joining machines inherit, where they are declared.</summary>
internal static class FlagInheritance
{
    private static readonly ConditionalWeakTable<Option, SharedFlag> Marks = [];

    public static Option<T> Shared<T>(
        this Option<T> option, FlagSharing sharing, Predicate<IReadOnlyList<string>>? isReloaded = null)
    {
        Marks.Add(option, new SharedFlag(option.Name, sharing, isReloaded));
        return option;
    }

    public static SharedFlags Of(Command command) => new(command.Options.Select(Find).OfType<SharedFlag>());

    /// <summary>The shared flags that were given, as NAME=VALUE; a repeated flag appears once for each value.</summary>
    public static IReadOnlyList<string> Read(ParseResult flags) =>
    [
        .. from given in flags.CommandResult.Children.OfType<OptionResult>()
           let shared = Find(given.Option)
           where !given.Implicit && shared is not null
           from value in given.Tokens.Select(static token => token.Value).DefaultIfEmpty("true")
               .TakeLast(given.Option is Option<string[]> ? int.MaxValue : 1)
           where value.Length > 0
           select shared.Format(value),
    ];

    private static SharedFlag? Find(Option option) => Marks.TryGetValue(option, out SharedFlag? flag) ? flag : null;
}
