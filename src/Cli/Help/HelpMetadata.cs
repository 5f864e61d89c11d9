using System.Runtime.CompilerServices;

namespace Keelson.Cli.Help;

/// <summary>What help pages show beyond descriptions: the groups of flags and commands, and examples.</summary>
internal static class HelpMetadata
{
    private static readonly ConditionalWeakTable<Symbol, object> Groups = [];
    private static readonly ConditionalWeakTable<Command, string> Examples = [];

    public static T InGroup<T>(this T symbol, HelpGroup group)
        where T : Symbol
    {
        Groups.AddOrUpdate(symbol, group);
        return symbol;
    }

    public static void AddFlags(this Command command, HelpGroup group, params Option[] flags) =>
        Array.ForEach(flags, flag => command.Add(flag.InGroup(group)));

    public static Command WithExamples(this Command command, string examples)
    {
        Examples.Add(command, examples);
        return command;
    }

    public static HelpGroup GroupOf(Symbol symbol) =>
        Groups.TryGetValue(symbol, out object? group) ? (HelpGroup)group : HelpGroup.Common;

    public static string[] ExamplesOf(Command command) =>
        Examples.TryGetValue(command, out string? text) ? text.Split('\n') : [];

    public static string TitleOf(HelpGroup group) => group switch
    {
        HelpGroup.Api => "API server",
        HelpGroup.KubeletApi => "Kubelet API",
        HelpGroup.Controllers => "Controller",
        HelpGroup.Access => "Authentication and authorization",
        HelpGroup.Oidc => "OpenID Connect",
        HelpGroup.RequestHeaders => "Authenticating proxy",
        HelpGroup.ServiceAccounts => "Service account",
        HelpGroup.Destination => "Destination connection",
        HelpGroup.Backup => "Continuous backup",
        HelpGroup.Machines => "Machine",
        HelpGroup.Components => "Component",
        _ => $"{group}",
    };
}
