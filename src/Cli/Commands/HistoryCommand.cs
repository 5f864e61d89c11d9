using Keelson.Client.Connections;
using Keelson.Tools.Changes;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson history</c>: who changed what, and objects as they were.</summary>
internal static class HistoryCommand
{
    private const int LimitDefault = 100;

    private static readonly UserFlags User = new();

    private static readonly Argument<string[]> Target = new("object")
    {
        Description = "TYPE, TYPE/NAME or TYPE NAME, as for kubectl. Without it, all objects of the namespace.",
        Arity = new ArgumentArity(0, 2),
    };

    private static readonly Option<string?> Namespace =
        new("--namespace", "-n") { Description = "Namespace. Defaults to that of the kubeconfig." };

    private static readonly Option<bool> AllNamespaces =
        new("--all-namespaces", "-A") { Description = "All namespaces, and cluster-scoped objects." };

    private static readonly Option<string> Since = Time("--since", "Only changes from this time or age on.")
        .Refusing(static text => PastTime.FindFuture(text, TimeProvider.System));

    private static readonly Option<string> Until = Time("--until", "Only changes up to this time or age.");
    private static readonly Option<string> At = Time(
        "--at", "Print the object, or all that people made in the namespace, as it was then, for kubectl apply.")
        .Refusing(static text => PastTime.FindFuture(text, TimeProvider.System));

    private static readonly Option<bool> Controllers = Define.Flag<bool>(
        "--controllers", "Also list what the cluster's own components changed. One object's history always does.");

    private static readonly Option<int> Limit = Define.Flag<int>("--limit", "Number of changes to list; 0 for all.")
        .WithDefault(LimitDefault).Between(0, int.MaxValue, "0 or more");

    private static readonly Option<string> Output = new Option<string>("--output", "-o")
    {
        Description = "Format: table, diff or json. Defaults to diff for one object, and to YAML with --at.",
    }.Accepting(static text => text is "table" or "diff" or "json" or "yaml", "table, diff, json or yaml");

    public static Command Create()
    {
        var command = new Command("history", "Show who changed what, or an object as it was") { Target };
        command.AddFlags(
            HelpGroup.Common, [Namespace, AllNamespaces, Since, Until, At, Controllers, Limit, Output, .. User.All]);
        command.SetAction((flags, _) => ToolRunner.RunWithUsageAsync(() =>
        {
            ChangeLogRequest request = Read(flags);
            return ToolRunner.OnClusterAsync(() => RunAsync(request, flags));
        }));
        return command.WithExamples("""
            # List the changes of an object, with their diffs
            keelson history deployment/web

            # List what people and their tools changed in a namespace
            keelson history -n shop --since 1h

            # Bring a deleted ConfigMap back
            keelson history configmap/settings --at 14:05 | kubectl apply -f -

            # Bring a deleted namespace back as it was ten minutes ago, with the data that nodes still keep
            keelson history -n shop --at 10m | kubectl apply -f -
            """);
    }

    private static Option<string> Time(string name, string description) => Define.Flag<string>(name, description)
        .Accepting(static text => PastTime.Parse(text, TimeProvider.System) is not null, PastTime.Expected);

    /// <exception cref="FormatException">The arguments contradict each other.</exception>
    private static ChangeLogRequest Read(ParseResult flags)
    {
        string[] words = [.. (flags.GetValue(Target) ?? []).SelectMany(static word => word.Split('/'))];
        var request = new ChangeLogRequest(words.ElementAtOrDefault(0) ?? "", words.ElementAtOrDefault(1) ?? "")
        {
            Since = flags.GetValue(Since) is { } since ? PastTime.Parse(since, TimeProvider.System) : null,
            Until = flags.GetValue(Until) is { } until ? PastTime.ParseEnd(until, TimeProvider.System) : null,
            At = flags.GetValue(At) is { } at ? PastTime.ParseEnd(at, TimeProvider.System) : null,
            HasControllers = flags.GetValue(Controllers),
            Limit = flags.GetValue(Limit),
            Format = flags.GetValue(Output) ?? "",
        };
        string? error = words.Length > 2 || words.Any(static word => word is "" or ['-', ..])
            ? $"expected TYPE or TYPE/NAME, found \"{string.Join(' ', flags.GetValue(Target)!)}\""
            : FindContradiction(request, flags);
        return error is null ? request : throw new FormatException(error);
    }

    private static string? FindContradiction(ChangeLogRequest request, ParseResult flags) => request switch
    {
        { At: null, Format: "yaml" } => "changes are listed as table, diff or json: yaml needs --at",
        { At: null } => null,
        _ when PastTime.FindDoubt(flags.GetRequiredValue(At), TimeProvider.System) is { } doubt =>
            $"--at \"{flags.GetValue(At)}\" {doubt}",
        { Name: "" } when flags.GetValue(AllNamespaces) => "--at needs one namespace or one object, and not -A",
        _ when flags.GetResult(Limit) is { Implicit: false } => "--at prints all objects, and takes no --limit",
        { Since: not null } or { Until: not null } or { Format: "table" or "diff" } =>
            "--at prints objects as yaml or json, and takes neither --since nor --until",
        _ => null,
    };

    private static async Task RunAsync(ChangeLogRequest request, ParseResult flags)
    {
        ServerAccess access = User.Read(flags);
        string space = flags.GetValue(AllNamespaces) ? ""
            : flags.GetValue(Namespace) is { Length: > 0 } named ? named
            : access.Namespace.Length > 0 ? access.Namespace
            : "default";
        bool hasColors = !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("NO_COLOR") is null or "";
        var run = new ChangeLogPrinter(
            UserFlags.Connect(access),
            request with { Namespace = space, Undo = User.RepeatCluster(flags) },
            new ChangeText(TimeZoneInfo.Local, hasColors),
            Console.Out,
            Console.Error);
        await run.RunAsync();
    }
}
