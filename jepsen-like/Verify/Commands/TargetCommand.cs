using System.CommandLine;
using Keelson.Bench.Load.Commands;
using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Targets;
using Keelson.Rpc.Certificates;

namespace Keelson.Chaos.Commands;

/// <summary>What both commands share: the choice of their targets, and a report however they end.</summary>
internal abstract class TargetCommand : Command
{
    private readonly Option<string[]> _servers = new("--server")
    {
        HelpName = "NAME=COMMAND",
        Description = "launch members with this command; repeat it to compare servers. It may have {name}, {client}, "
            + "{peer}, {cluster}, {state}, {data} and {folder}; without {client} it gets etcd's flags",
    };

    private readonly Option<string> _endpoints = Text("--endpoints", "attach to a store: its members' URLs, by commas");
    private readonly Option<string> _authorities = Text("--cacert", "the CAs of its certificates");
    private readonly Option<string> _certificate = Text("--cert", "the client's certificate");
    private readonly Option<string> _key = Text("--key", "the key of that certificate");
    private readonly Option<string> _user = Text("--user", "sign in with this name");
    private readonly Option<string> _password = Text("--password-file", "a file with that user's password");
    private readonly Option<string> _prefix = Text("--prefix", "the run's own prefix begins with this [default: /]");
    private readonly Option<string> _kubeconfig = Text("--kubeconfig", "attach to the Kubernetes API in this file");
    private readonly Option<string> _context = Text("--context", "another context than the file's current one");
    private readonly Option<string> _report = Text("--report", "the folder of the report; one that is there grows");
    private readonly Option<string> _profile = Text("--profile", "all of etcd, or the calls that Kubernetes makes")
        .AcceptOnlyFromAmong("etcd", "kubernetes");

    protected TargetCommand(string name, string description)
        : base(name, description)
    {
        AddAll(_servers, Members, _endpoints, _authorities, _certificate, _key, _user, _password, _prefix);
        AddAll(_kubeconfig, _context, _profile, _report);
        SetAction(ReportAsync);
    }

    protected Option<int> Members { get; } =
        Settings.Number("--members", 0, "how many are launched (0: three, or one for most cases of bench)");

    protected static Option<string> Text(string name, string description) => new(name) { Description = description };

    /// <summary>Refuses options that would have no effect.</summary>
    protected static void Require(ParseResult line, bool isMet, string need, params Option[] options)
    {
        if (!isMet && options.FirstOrDefault(option => line.GetResult(option) is { Implicit: false }) is { } given)
        {
            throw new ArgumentException($"{given.Name} needs {need}");
        }
    }

    /// <summary>Opens a target for some work, and removes what that leaves, whatever happens.</summary>
    internal static async Task UseAsync(ITarget target, RunRecord run, Func<Task> work, CancellationToken stopping)
    {
        await run.TryAsync(
            async () =>
            {
                await target.OpenAsync(run, stopping);
                await work();
            },
            stopping);
        await run.TryAsync(() => target.CloseAsync(run), CancellationToken.None);
    }

    protected void AddAll(params Option[] options) => Array.ForEach(options, Options.Add);

    /// <summary>Checks the command's own options before any server is touched, and returns its work.</summary>
    protected abstract Func<CancellationToken, Task> Prepare(ParseResult line, TargetChoice targets, RunRecord run);

    /// <summary>The words that give an option the same value again, for a shell.</summary>
    protected virtual IEnumerable<string> Repeat(Option option, IEnumerable<string> values) =>
        option == _report ? [] : values.Select(value => $"{option.Name} {Quote(value)}").DefaultIfEmpty(option.Name);

    protected static string Quote(string word) =>
        word.Length > 0 && word.All(static letter => char.IsAsciiLetterOrDigit(letter) || "-_=/.,:".Contains(letter))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static Uri ReadEndpoint(string text) => Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
        && url is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/" }
        && text.TrimEnd('/').EndsWith($":{url.Port}", StringComparison.Ordinal)
            ? url
            : throw new ArgumentException("--endpoints: expected each as http://HOST:PORT or https://HOST:PORT");

    private async Task<int> ReportAsync(ParseResult line, CancellationToken stopping)
    {
        TargetChoice targets = Read(line);
        IEnumerable<string> words = line.CommandResult.Children.SelectMany(each => each switch
        {
            System.CommandLine.Parsing.OptionResult { Implicit: true } => [],
            System.CommandLine.Parsing.OptionResult given =>
                Repeat(given.Option, given.Tokens.Select(static token => token.Value)),
            _ => each.Tokens.Select(static token => Quote(token.Value)),
        });
        var run = new RunRecord { Command = string.Join(' ', [VerifyCommand.Name, Name, .. words]) };
        Func<CancellationToken, Task> work = Prepare(line, targets, run);
        using IDisposable claim = ReportFiles.Claim(targets.Folder);
        run.Begin(targets.Folder);
        await run.TryAsync(() => work(stopping), stopping);
        run.End(stopping.IsCancellationRequested);
        Console.WriteLine($"{ReportPage.HeadingOf([run])}: {Path.Combine(targets.Folder, ReportPage.FileName)}");
        return run.ExitCode;
    }

    private TargetChoice Read(ParseResult line)
    {
        ServerKind[] kinds = [.. (line.GetValue(_servers) ?? []).Select(ServerKind.Parse)];
        (string? endpoints, string? kubeconfig) = (line.GetValue(_endpoints), line.GetValue(_kubeconfig));
        if (((object?[])[kinds.FirstOrDefault(), endpoints, kubeconfig]).Count(static each => each is not null) != 1)
        {
            throw new ArgumentException("expected one of --server, --endpoints and --kubeconfig; there is no default");
        }

        Require(line, kinds.DistinctBy(static kind => kind.Name).Count() == kinds.Length, "distinct names", _servers);
        Require(line, kinds.Length > 0, "--server", Members);
        Require(
            line, endpoints is not null, "--endpoints", _authorities, _certificate, _key, _user, _password, _prefix);
        Require(line, kubeconfig is not null, "--kubeconfig", _context);
        Require(line, kubeconfig is null, "a store", _profile);
        IAttachedTarget? attached = endpoints is not null ? ReadStore(line, endpoints)
            : kubeconfig is not null ? new AttachedApi(kubeconfig, line.GetValue(_context)) : null;
        string folder = Path.GetFullPath(line.GetValue(_report) ?? $"verify-{DateTime.Now:yyyyMMdd-HHmmss}");
        return new TargetChoice(kinds, attached, line.GetValue(_profile) == "kubernetes", folder);
    }

    private AttachedStore ReadStore(ParseResult line, string endpoints)
    {
        Uri[] urls = [.. endpoints.Split(',', StringSplitOptions.TrimEntries).Select(ReadEndpoint).Distinct()];
        (string? user, string? file) = (line.GetValue(_user), line.GetValue(_password));
        string prefix = line.GetValue(_prefix) ?? "/";
        bool hasTls = urls[0].Scheme == "https";
        Require(line, urls.All(url => url.Scheme == urls[0].Scheme), "one scheme for all members", _endpoints);
        Require(line, hasTls, "https:// endpoints", _authorities, _certificate);
        Require(line, line.GetValue(_certificate) is not null, "--cert", _key);
        Require(line, file is not null && user?.Contains(':') == false, "--user NAME with --password-file FILE",
            _user, _password);
        Require(line, prefix.All(static letter => letter is >= ' ' and <= '~'), "printable ASCII", _prefix);
        return new AttachedStore(urls, new StoreAccess($"{prefix}{IAttachedTarget.NewName()}/")
        {
            Tls = hasTls
                ? ClientTls.Follow(line.GetValue(_authorities), line.GetValue(_certificate), line.GetValue(_key))
                : null,
            User = user,
            Password = file is null ? "" : File.ReadAllText(file).TrimEnd('\r', '\n'),
        });
    }
}

/// <param name="Kinds">The servers to launch; empty if one is attached.</param>
/// <param name="IsSubset">Whether only the calls of Kubernetes are made.</param>
/// <param name="Folder">For the report, and the data of launched members.</param>
internal sealed record TargetChoice(
    IReadOnlyList<ServerKind> Kinds, IAttachedTarget? Attached, bool IsSubset, string Folder);
