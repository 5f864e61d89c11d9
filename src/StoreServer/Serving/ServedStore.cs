using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Etcd.Messages;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Repairs;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// What all handlers share: the engine, the node's identity, and the code that sends a request through the log and
/// writes its response. It works on bytes, without message objects.
/// </summary>
internal sealed class ServedStore
{
    /// <summary>The envelope that etcd's limit on a request's size includes: header id and field tags.</summary>
    private const int EnvelopeBytes = 32;

    private readonly MemberEngine _member;
    private readonly ProposedCalls _proposed;

    public ServedStore(MemberEngine member, StoreServerOptions options, StoreMetrics metrics, QuotaGuard quota)
    {
        _member = member;
        Options = options;
        Metrics = metrics;
        Quota = quota;
        _proposed = new ProposedCalls(this);
    }

    /// <summary>The current engine. It changes when a snapshot is installed, so do not store it.</summary>
    public StoreEngine Engine => _member.Engine;

    /// <inheritdoc cref="MemberEngine.IsInstalling"/>
    public bool IsInstalling => _member.IsInstalling;

    public required DiskHealth Disk { get; init; }

    /// <summary>Where a person looks for the lack of space, since the fuller of two disks counts.</summary>
    public string Directories => Options.LogDirectory.Length == 0
        ? Options.EffectiveDataDirectory
        : $"{Options.EffectiveDataDirectory} or {Options.LogDirectory}";

    /// <summary>
    /// Why clients should use another member; null if they need not. Those of a single member wait for its disk.
    /// </summary>
    public RpcStatus? Outage
    {
        get
        {
            if (!_member.IsServing)
            {
                return _member.IsRepairing ? Outages.Repairing : EtcdErrors.ServerStopped;
            }

            if (Disk.IsStalled && Cluster.Roster.Members.Count > 1)
            {
                return Outages.Stalled;
            }

            return Disk.IsFull ? Outages.Full : null;
        }
    }

    /// <inheritdoc cref="IStoreSpace.HasDiskOutage"/>
    public bool HasDiskOutage => Outage is { } outage && outage != EtcdErrors.ServerStopped;

    public StoreServerOptions Options { get; }

    public required NodeIdentity Identity { get; init; }

    /// <summary>This member's Raft replica. Like the engine, it may change, so do not store it.</summary>
    public Replica Replica => _member.Replica;

    /// <summary>Authorizes calls.</summary>
    public required AccessGuard Access { get; init; }

    /// <summary>Turns exceptions of reads into statuses.</summary>
    public required ReadErrors Errors { get; init; }

    /// <summary>Records calls; null unless traces are sent.</summary>
    public CallTracer? Tracer { get; init; }

    /// <summary>Null unless the log level is debug.</summary>
    public CallJournal? Journal { get; init; }

    /// <summary>The cluster's members and their changes.</summary>
    public required ClusterMember Cluster { get; init; }

    public StoreMetrics Metrics { get; }

    public QuotaGuard Quota { get; }

    public SpaceUsage Usage => new(
        Engine.BytesInUse, Quota.Bytes, Engine.DiskAvailableBytes, Cluster.Roster.HasMajorityRoom);

    /// <summary>Set when the node begins to stop: streams that never end by themselves end then.</summary>
    public required CancellationToken Stopping { get; init; }

    public ResponseBuffers Buffers { get; } = new();

    /// <summary>The header of a response that was read from the published root.</summary>
    public AnswerHeader Header(Revision revision) => Header(revision, Replica.Status.Term);

    public AnswerHeader Header(Revision revision, Term term) => new(Identity.Cluster, Identity.Member, revision, term);

    /// <summary>The header of a response about the node rather than its data.</summary>
    public AnswerHeader HeaderNow() => Header(Engine.State.Revision);

    /// <summary>
    /// Completes when the published root holds everything that was acknowledged by now, by any member.
    /// </summary>
    public ValueTask<StoreError> ReadAsync() => Replica.ReadAsync();

    /// <summary>True when the published root already holds everything that was acknowledged.</summary>
    public bool IsCurrent => Replica.IsCurrent;

    /// <summary>True when the published root is current, or this call has waited for it already.</summary>
    public bool IsCurrentFor(RpcCall call) => IsCurrent || call is IPermittedCall { IsCurrent: true };

    /// <summary>What the call may read: see <see cref="AccessPermit"/>.</summary>
    public long PermitOf(RpcCall call) =>
        Access.IsEnabled && call is IPermittedCall permitted ? permitted.Permit : AccessPermit.None;

    /// <summary>Whether a call may still see what it has read, since the users may have changed meanwhile.</summary>
    public bool MaySee(RpcCall call) => Engine.State.Admits(PermitOf(call));

    /// <summary>Whether the user of a call may read these keys.</summary>
    public static bool MayRead(RpcCall call, IEnumerable<byte[]> keys) =>
        call is not IPermittedCall { Limits.Readable: { } readable }
        || keys.All(key => readable.Contain(new KeyInterval(key, default)));

    /// <summary>The current header as a message object, for handlers that respond with one.</summary>
    public ResponseHeader MessageHeader()
    {
        AnswerHeader header = HeaderNow();
        return new ResponseHeader
        {
            ClusterId = header.Cluster.Value,
            MemberId = header.Member.Value,
            Revision = header.Revision.Value,
            RaftTerm = (ulong)header.Term.Value,
        };
    }

    /// <summary>The header of responses about the members: etcd's have no revision.</summary>
    public ResponseHeader ClusterHeader()
    {
        ResponseHeader header = MessageHeader();
        header.Revision = 0;
        return header;
    }

    /// <summary>
    /// The cluster's alarms, or only a CORRUPT alarm for this member while its state differs from the majority's.
    /// </summary>
    public IReadOnlyList<AlarmMember> ReadAlarms()
    {
        if (Replica.IsOutvoted)
        {
            return [new AlarmMember { MemberID = Identity.Member.Value, Alarm = AlarmType.Corrupt }];
        }

        // This alarm is not stored, so that it ends with its cause.
        bool isFull = Options.IsUnattended ? Usage.Level != SpaceLevel.Available : !Cluster.Roster.HasMajorityRoom;
        return isFull
            ? [.. ReadStoredAlarms(), new AlarmMember { MemberID = Identity.Member.Value, Alarm = AlarmType.Nospace }]
            : ReadStoredAlarms();
    }

    /// <summary>The alarms in the replicated state.</summary>
    public IReadOnlyList<AlarmMember> ReadStoredAlarms()
    {
        if (Engine.State.Alarms == AlarmFlags.None || !_member.IsServing)
        {
            return [];
        }

        var body = new ProtoBuffer();
        Engine.Readers.Alarms(AlarmKind.None, body);
        return AlarmResponse.Parser.ParseFrom(body.Written).Alarms;
    }

    /// <summary>Sends a validated request through the log and writes header and body of its response.</summary>
    public ValueTask<RpcStatus> ProposeAsync(
        RpcCall call, RequestKind kind, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) =>
        IsTooLarge(request)
            ? new ValueTask<RpcStatus>(ErrorStatus.Of(StoreError.RequestTooLarge))
            : ProposeSmallAsync(call, kind, request, response);

    /// <summary>
    /// Proposes without the size check, for a request that was checked before the server added to it.
    /// </summary>
    public ValueTask<RpcStatus> ProposeSmallAsync(
        RpcCall call, RequestKind kind, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) =>
        HasSpace(call, kind, request.Span)
            ? _proposed.Rent().Begin(call, kind, request, response)
            : RefuseAsync(call);

    /// <summary>Proposes a request for callers that process the response themselves.</summary>
    /// <param name="body">Receives the response's body; null to discard it.</param>
    /// <param name="call">The call that is answered; without one, the request is refused while there are users.</param>
    /// <param name="gone">Cancelled when the caller stops waiting.</param>
    public async ValueTask<RequestOutcome> ProposeAsync(
        RequestKind kind,
        ReadOnlyMemory<byte> request,
        ProtoBuffer? body,
        RpcCall? call = null,
        CancellationToken gone = default)
    {
        if (IsTooLarge(request))
        {
            return new RequestOutcome(StoreError.RequestTooLarge, default, default);
        }

        var timeout = new ProposalTimeout(Options.RequestTimeoutMilliseconds, gone);
        if (!HasSpace(call, kind, request.Span))
        {
            return await RefuseAsync(timeout);
        }

        Metrics.ProposalStarted();
        Task<RequestOutcome> proposed = ProposeNow(call, kind, request, body, timeout).AsTask();
        // Waits without throwing; EndOf handles a failure.
        await proposed.IgnoreFailure();
        return EndOf(new ValueTask<RequestOutcome>(proposed).GetAwaiter(), kind);
    }

    /// <summary>Sends a request of the server's own through the log; true if it was applied.</summary>
    public async Task<bool> ProposeOwnAsync(RequestKind kind, ProtoBuffer request) =>
        (await ProposeAsync(kind, request.WrittenMemory, body: null, LocalCall.OfServer, Stopping)).Error
            == StoreError.None;

    /// <summary>
    /// Compacts the revision history up to a revision; false if it already is, or the request failed.
    /// </summary>
    public async Task<bool> TryCompactAsync(long revision)
    {
        if (revision <= Math.Max(Engine.State.CompactRevision, 0))
        {
            return false;
        }

        var request = new ProtoBuffer();
        RequestEncoder.Compaction(request, revision, physical: false);
        return await ProposeOwnAsync(RequestKind.Compact, request);
    }

    /// <summary>Whether this many bytes may be stored outside the key space; NoSpace if they do not fit.</summary>
    /// <param name="bytes">0 for a deletion, which is always possible.</param>
    public async ValueTask<StoreError> AdmitAsync(long bytes)
    {
        // These two kinds stand in for any request that stores something, and any that does not.
        RequestKind kind = bytes > 0 ? RequestKind.LeaseGrant : RequestKind.LeaseRevoke;
        StoreError error = AlarmGuard.Check(Engine.State.Alarms, kind, default);
        if (error != StoreError.None || bytes == 0)
        {
            return error;
        }

        if (!Quota.Admits(Engine, bytes))
        {
            return (await RefuseAsync(new ProposalTimeout(Options.RequestTimeoutMilliseconds, default))).Error;
        }

        return Engine.HasDiskSpace(bytes) && Cluster.Roster.HasMajorityRoom ? StoreError.None : StoreError.NoSpace;
    }

    /// <summary>
    /// Passes an admitted request to the engine. With authentication on, it is applied only if users and roles have not
    /// changed since it was authorized.
    /// </summary>
    public ValueTask<RequestOutcome> ProposeNow(
        RpcCall? call,
        RequestKind kind,
        ReadOnlyMemory<byte> request,
        ProtoBuffer? body,
        ProposalTimeout timeout)
    {
        StoreEngine engine = Engine;
        ContinuesOn continuesOn =
            call is { OnlyAnswers: true } ? ContinuesOn.ApplyThread : ContinuesOn.BatchThread;
        return engine.State.IsProtected && call is IPermittedCall { Permit: not AccessPermit.None } permitted
            ? engine.ProposeAsync(
                RequestKind.Conditional, permitted.Condition(kind, request.Span), body, continuesOn, timeout)
            : engine.ProposeAsync(kind, request, body, continuesOn, timeout);
    }

    /// <summary>
    /// The outcome of a completed proposal, with a store failure as an error code. Records its metrics.
    /// </summary>
    [SuppressMessage("Usage", "VSTHRD002", Justification = "The outcome is known: nothing waits.")]
    public RequestOutcome EndOf(ValueTaskAwaiter<RequestOutcome> proposed, RequestKind kind)
    {
        RequestOutcome outcome = default;
        try
        {
            outcome = proposed.GetResult();
        }
        catch (StoreException exception)
        {
            outcome = new RequestOutcome(exception.Error, default, default);
        }
        catch (Exception exception) when (exception is DiskException or StoreDamageException or LostLogException)
        {
            outcome = new RequestOutcome(ErrorStatus.OfFailedStore, default, default);
        }
        finally
        {
            Metrics.ProposalEnded(kind, outcome.Error);
        }

        return outcome;
    }

    /// <summary>How long a call waits for its outcome.</summary>
    public ProposalTimeout TimeoutOf(RpcCall call)
    {
        // Creating a cancellation token costs something for each call, so calls without a deadline only use the request
        // timeout.
        CancellationToken gone = call.TimeLeft is null ? CancellationToken.None : call.CancellationToken;
        return new ProposalTimeout(Options.RequestTimeoutMilliseconds, gone);
    }

    /// <summary>Writes the header and then the body.</summary>
    public static void Respond(IBufferWriter<byte> response, in AnswerHeader header, ReadOnlySpan<byte> body)
    {
        ResponseWriter.Header(response, header);
        if (response is PooledBuffer buffer)
        {
            // Grow the buffer once. Write would fill it and then double it repeatedly.
            buffer.GetSpan(body.Length);
        }

        response.Write(body);
    }

    /// <summary>Like <see cref="Respond"/>, but it may leave the body empty.</summary>
    public void RespondToRead(RpcCall call, IBufferWriter<byte> response, Revision current, ProtoBuffer body)
    {
        if (call is LocalCall && response is PooledBuffer { Length: 0 } own)
        {
            // A caller in this process reads the fields in any order, so the values need no copy.
            own.TakeOver(body);
            ResponseWriter.Header(own, Header(current));
        }
        else
        {
            Respond(response, Header(current), body.Written);
        }
    }

    /// <summary>The process around an unattended store limits its own writes: see <see cref="IStoreSpace"/>.</summary>
    private bool HasSpace(RpcCall? call, RequestKind kind, ReadOnlySpan<byte> request) => Options.IsUnattended
        ? call is LocalCall { Permit: AccessPermit.Owner } || Usage.Level == SpaceLevel.Available
            || RequestCost.Of(kind, request) == 0
        : Quota.Admits(Engine, kind, request);

    private async ValueTask<RpcStatus> RefuseAsync(RpcCall call) =>
        ErrorStatus.Of((await RefuseAsync(TimeoutOf(call))).Error);

    private async ValueTask<RequestOutcome> RefuseAsync(ProposalTimeout timeout)
    {
        StoreError error = StoreError.NoSpace;
        try
        {
            if (!Options.IsUnattended)
            {
                await Quota.RaiseAsync(Engine, timeout);
            }
        }
        catch (StoreException exception)
        {
            error = exception.Error;
        }
        catch (Exception exception) when (exception is DiskException or StoreDamageException or LostLogException)
        {
            error = ErrorStatus.OfFailedStore;
        }

        return new RequestOutcome(error, default, default);
    }

    /// <summary>Whether a client's request has more bytes than are allowed.</summary>
    public bool IsTooLarge(ReadOnlyMemory<byte> request) => request.Length + EnvelopeBytes > Options.RequestBytesMax;
}
