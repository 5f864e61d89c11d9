using Google.Protobuf;
using Grpc.Core;
using Keelson.Bench.Load.Servers;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Simulation.Model;
using StatusCode = Keelson.Rpc.StatusCode;

namespace Keelson.Chaos.Clients;

/// <summary>Calls one member, with keys relative to the run's prefix, and repeats no request unasked.</summary>
internal sealed class MemberCalls(string name, Uri url, StoreAccess access) : IDisposable
{
    public const string Malformed = "a malformed response";

    private const int AttemptsMax = 5;

    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(static bytes => bytes, static bytes => bytes);
    private static readonly TimeSpan SignInTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private readonly RenewalStreams _renewals = new();
    private bool _isSigningIn;

    public string Name => name;

    public Uri Url => url;

    public StoreAccess Access => access;

    public EtcdChannel Channel { get; } = new(new() { Endpoints = [url], TlsPerConnection = access.Tls });

    public EtcdCallOptions Options { get; private set; } = new() { Retry = RetryRule.Never };

    public string? Token => Options.Metadata is [var token] ? token.Value : null;

    /// <summary>Whether the server does not offer a call, or not to this user.</summary>
    public static bool IsRefusal(RpcStatus status) =>
        status.Code is StatusCode.Unimplemented or StatusCode.PermissionDenied;

    /// <summary>The position of the member that leads in the latest term; null if none claims to.</summary>
    public static async Task<int?> FindLeaderAsync(IReadOnlyList<MemberCalls> members)
    {
        (double Term, bool Leads)[] all = await Task.WhenAll(members.Select(static member => member.FindRoleAsync()));
        return Array.IndexOf(all, (all.Max(static role => role.Term), true)) is >= 0 and var leader ? leader : null;
    }

    /// <summary>Errors that the model knows are results. After others, the request may still take effect.</summary>
    public async Task<RpcResult<OperationResult>> CallAsync(Operation request, TimeSpan timeout)
    {
        // The model's operations have the names of their methods.
        string method = request.GetType().Name;
        string service = method.StartsWith("Lease", StringComparison.Ordinal) ? "Lease" : "KV";
        RpcResult<byte[]> reply =
            await SendAsync($"etcdserverpb.{service}", method, RequestEncoder.Encode(access.Confine(request)), timeout);
        try
        {
            return reply.IsOK ? access.Strip(ResponseDecoder.Decode(request, reply.Value))
                : EtcdErrorText.TryParse(reply.Status.Message ?? "", out var error) ? OperationResult.Failed(error)
                : reply.Status;
        }
        catch (InvalidDataException malformed)
        {
            return new RpcStatus(StatusCode.Internal, $"{Malformed}: {malformed.Message}");
        }
    }

    /// <summary>Makes a call that the model does not have. The method has the name of its request.</summary>
    public async Task<RpcResult<T>> CallAsync<T>(string service, IMessage request, TimeSpan timeout)
        where T : class, IMessage, new()
    {
        RpcResult<byte[]> reply =
            await SendAsync(service, request.GetType().Name[..^"Request".Length], request.ToByteArray(), timeout);
        var response = new T();
        response.MergeFrom(reply.Value ?? []);
        return reply.IsOK ? response : reply.Status;
    }

    public async Task<OperationResult> RequireAsync(Operation request, TimeSpan timeout) =>
        Require(await CallAsync(request, timeout));

    /// <summary>For a request that may be applied twice, and without which the run cannot go on.</summary>
    public Task<RpcResult<OperationResult>> InsistAsync(Operation request, TimeSpan timeout) =>
        RepeatAsync(() => CallAsync(request, timeout), static reply => reply.Status);

    /// <exception cref="IOException">The call has failed.</exception>
    public OperationResult Require(RpcResult<OperationResult> result) => result switch
    {
        { Value.Error: EtcdError.None } => result.Value,
        { Status.Code: StatusCode.PermissionDenied } => throw new IOException(
            $"{name} denies access to {access.Prefix}: name a --prefix under which the user may read and write"),
        _ => throw new IOException($"{name}: {result.Value?.ToString() ?? result.Status.Message}"),
    };

    public async Task<bool> ServesAsync() =>
        (await CallAsync(new Operation.Range("ready", ""), ProbeTimeout)).Value?.Error == EtcdError.None;

    /// <summary>Newer releases of etcd tell their status only to root, but their metrics have the version.</summary>
    public async Task<string> FindVersionAsync() => (await AskStatusAsync(SignInTimeout)).Value?.Version
        ?? Scrape().Split("\netcd_server_version{server_version=\"").ElementAtOrDefault(1)?.Split('"')[0] ?? "unknown";

    public async Task<ulong?> FindClusterAsync() => (await CallAsync<RangeResponse>(
        "etcdserverpb.KV", new RangeRequest { Key = ByteString.CopyFromUtf8(access.Prefix) }, SignInTimeout))
        .Value?.Header?.ClusterId;

    public string Scrape() => CounterSample.Scrape(url, access.Tls?.Invoke());

    /// <summary>A metric without labels; null if the member does not respond, or has no such metric.</summary>
    public async Task<double?> ReadMetricAsync(string metric) =>
        CounterSample.ParseMetric(await Task.Run(Scrape), metric);

    public async Task RequireSignInAsync()
    {
        if (await RepeatAsync(SignInAsync, static status => status) is { IsOK: false } refusal)
        {
            throw new IOException($"{access.User} cannot sign in at {name}: {refusal.Message}");
        }
    }

    public void Dispose()
    {
        _renewals.Dispose();
        Channel.Dispose();
    }

    /// <summary>etcd reports its own timeouts as Unavailable.</summary>
    private static async Task<T> RepeatAsync<T>(Func<Task<T>> call, Func<T, RpcStatus> statusOf)
    {
        for (int attempts = 1; ; attempts++)
        {
            T reply = await call();
            bool isLate = statusOf(reply).Code is StatusCode.DeadlineExceeded or StatusCode.Unavailable;
            if (!isLate || attempts == AttemptsMax)
            {
                return reply;
            }
        }
    }

    private Task<RpcResult<StatusResponse>> AskStatusAsync(TimeSpan timeout) =>
        CallAsync<StatusResponse>("etcdserverpb.Maintenance", new StatusRequest(), timeout);

    private async Task<(double Term, bool Leads)> FindRoleAsync()
    {
        RpcResult<StatusResponse> status = await AskStatusAsync(ProbeTimeout / 4);
        return status.IsOK
            ? (status.Value.RaftTerm, status.Value.Leader != 0 && status.Value.Leader == status.Value.Header?.MemberId)
            : (0, IsRefusal(status.Status) && await ReadMetricAsync("etcd_server_is_leader") == 1);
    }

    private async Task<RpcStatus> SignInAsync()
    {
        if (access.User is not { } user || Interlocked.Exchange(ref _isSigningIn, true))
        {
            return RpcStatus.OK;
        }

        RpcResult<EtcdCallOptions> signed = await Channel.SignInAsync(
            user, access.Password, Options with { Metadata = [], Timeout = SignInTimeout }, CancellationToken.None);
        if (signed.IsOK)
        {
            Options = signed.Value with { Timeout = null };
        }

        Volatile.Write(ref _isSigningIn, false);
        return signed.Status;
    }

    private async Task<RpcResult<byte[]>> SendAsync(string service, string method, byte[] request, TimeSpan timeout)
    {
        string? token = Token;
        RpcResult<byte[]> reply = method == nameof(Operation.LeaseKeepAlive)
            ? await _renewals.CallAsync(OpenStream, request, timeout)
            : await Channel.CallAsync(MethodOf(MethodType.Unary), request, Options with { Timeout = timeout });

        // Tokens expire, a restarted member forgets them, and a change of any role outdates them.
        if (token == Token && (reply.Status.Code == StatusCode.Unauthenticated
            || reply.Status.Message == "etcdserver: revision of auth store is old"))
        {
            await SignInAsync();
        }

        return reply;

        Method<byte[], byte[]> MethodOf(MethodType type) => new(type, service, method, Bytes, Bytes);

        AsyncDuplexStreamingCall<byte[], byte[]> OpenStream() => Channel.AsyncDuplexStreamingCall(
            MethodOf(MethodType.DuplexStreaming), null, Options.ToCallOptions(CancellationToken.None));
    }
}
