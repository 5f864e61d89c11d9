using System.Text;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Membership;
using Keelson.Hosting.Status;
using Keelson.StoreServer;

namespace Keelson.Hosting;

/// <summary>
/// Responds to what other machines ask of this one (docs/formats/machine-requests.md). Each way in has a method of its
/// own, because each has other callers. All return null for an unknown path.
/// </summary>
internal sealed class MachineService
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(3);

    /// <summary>A status asks every machine, so any number of dashboards share one.</summary>
    private static readonly TimeSpan StatusAgeMax = TimeSpan.FromSeconds(5);

    private readonly string _directory;
    private readonly string _name;
    private readonly MachineRole _role;
    private readonly HostContext _context;
    private readonly SharedWork<MachineReport> _report;
    private readonly SharedWork<byte[]> _status;
    private volatile StoreNode? _store;

    public MachineService(string directory, string name, MachineRole role, HostContext context)
    {
        (_directory, _name, _role, _context) = (directory, name, role, context);
        _report = new(ReadReportAsync, TimeSpan.Zero, context.Time);
        _status = new(ReadStatusAsync, StatusAgeMax, context.Time);
    }

    /// <summary>Whether the machine has a store member, started or not.</summary>
    public bool HasMember { get; init; }

    /// <summary>Null until the member has started.</summary>
    public StoreNode? Store
    {
        get => _store;
        set => _store = value;
    }

    /// <summary>Null on a machine without an API server, and until that has started.</summary>
    public ApiClient? Admin
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>For masters and arbiters, at the peer port.</summary>
    public async Task<byte[]?> RespondToMemberAsync(string path, CancellationToken cancellation)
    {
        switch (path.Split('/'))
        {
            case [RestoreHold.Path, RestoreHold.Begin, var restorer]:
                RestoreHold.Write(_directory, Finding.Printable(restorer));
                _context.RequestRestart($"{Finding.Printable(restorer)} restores the cluster from a backup");
                return [];
            case [RestoreHold.Path, RestoreHold.End] when RestoreHold.Find(_directory) is null:
                // The request to stop has not arrived. One that is stopping is released once it is held.
                return [];
            default:
                return await RespondToAnyAsync(path, cancellation);
        }
    }

    /// <summary>For the API's clients that may read the path. Nothing here changes anything.</summary>
    public async Task<byte[]?> RespondToClientAsync(string path, CancellationToken cancellation) =>
        path.Split('/') switch
        {
            [StatusPage.Path] => await _status.GetAsync(cancellation),
            _ => await RespondToAnyAsync(path, cancellation),
        };

    /// <summary>For masters, at a node's port.</summary>
    public async Task<byte[]?> RespondToMasterAsync(string path, CancellationToken cancellation) =>
        path.Split('/') switch
        {
            [RestoreHold.Path, RestoreHold.Follow, var server] => FollowMaster(Uri.UnescapeDataString(server)),
            _ => await RespondToAnyAsync(path, cancellation),
        };

    private async Task<byte[]?> RespondToAnyAsync(string path, CancellationToken cancellation) => path.Split('/') switch
    {
        [MachineReport.Path] => (await _report.GetAsync(cancellation)).ToPage(),
        [MachineNames.Path, var name] => await DescribeNameAsync(Uri.UnescapeDataString(name)),
        _ => null,
    };

    private async Task<byte[]?> DescribeNameAsync(string name)
    {
        try
        {
            return Admin is { } admin
                ? await MachineNames.DescribeAsync(name, _store?.Roster.Members ?? [], admin)
                : null;
        }
        catch (ApiException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    /// <summary>Does what <c>keelson reconnect</c> does. The node still checks that master's certificate.</summary>
    private byte[]? FollowMaster(string server)
    {
        if (!IPText.TryParseEndPoint(server, out _) || MachineFile.Find(_directory) is null)
        {
            return null;
        }

        if (!HintFile.Masters.Read(_directory).Contains(server))
        {
            HintFile.Contacts.Write(_directory, [server]);
        }

        return [];
    }

    private async Task<MachineReport> ReadReportAsync()
    {
        Task<string?> vote = FindVoteObstacleAsync();
        MachineReport report = await OwnReport.ReadAsync(_directory, _name, _role, _context.Time);
        return report with { VoteObstacle = await vote };
    }

    private async Task<string?> FindVoteObstacleAsync()
    {
        if (!HasMember)
        {
            return null;
        }

        return _store is { } store ? await store.FindVoteObstacleAsync() : "it is starting, or waits for a majority";
    }

    private async Task<byte[]> ReadStatusAsync()
    {
        var survey = new MachineSurvey(_directory, SurveyTimeout, _context.Time) { IsInside = true };
        MachineFacts facts = await survey.RunAsync();
        return Encoding.UTF8.GetBytes(new StatusPage(facts, MachineDiagnosis.Of(facts)).ToJson());
    }
}
