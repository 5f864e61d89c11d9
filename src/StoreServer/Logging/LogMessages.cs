using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Logging;

/// <summary>
/// Everything that the server logs. Templates hold no values: they become msg, and the parameters become structured
/// fields. Where etcd has the message its text is kept, because people and test suites search for it.
/// </summary>
internal static partial class LogMessages
{
    [LoggerMessage(1, LogLevel.Warning, "option")]
    public static partial void OptionWarning(this ILogger logger, string warning);

    [LoggerMessage(2, LogLevel.Information, "starting an etcd server")]
    public static partial void Starting(
        this ILogger logger, string etcdVersion, string keelsonVersion, string name, string dataDir);

    [LoggerMessage(3, LogLevel.Information, "opened the store")]
    public static partial void Opened(this ILogger logger, string dataDir, long currentRev, TimeSpan took);

    [LoggerMessage(4, LogLevel.Information, "starting local member")]
    public static partial void LocalMember(
        this ILogger logger, string localMemberId, string clusterId, string generation);

    [LoggerMessage(5, LogLevel.Information, "serving client traffic insecurely; this is strongly discouraged!")]
    public static partial void ServingInsecurely(this ILogger logger, string address);

    [LoggerMessage(6, LogLevel.Information, "serving metrics")]
    public static partial void ServingMetrics(this ILogger logger, string address);

    [LoggerMessage(7, LogLevel.Information, "ready to serve client requests")]
    public static partial void Ready(this ILogger logger, string localMemberId, IEnumerable<string> addresses);

    [LoggerMessage(8, LogLevel.Information, "received signal; shutting down")]
    public static partial void Stopping(this ILogger logger, string signal);

    [LoggerMessage(9, LogLevel.Information, "closed etcd server")]
    public static partial void Closed(this ILogger logger, string name, string dataDir);

    [LoggerMessage(10, LogLevel.Critical, "cannot start")]
    public static partial void CannotStart(this ILogger logger, string reason);

    [LoggerMessage(11, LogLevel.Error, "a handler failed: this is a bug")]
    public static partial void HandlerFailed(this ILogger logger, string method, Exception exception);

    [LoggerMessage(12, LogLevel.Warning, "request took too long")]
    public static partial void SlowRequest(this ILogger logger, string method, string code, TimeSpan took);

    [LoggerMessage(13, LogLevel.Warning, "alarm raised")]
    public static partial void AlarmRaised(
        this ILogger logger, string alarm, long usedBytes, long quotaBytes, long diskRoomBytes);

    [LoggerMessage(14, LogLevel.Critical, "the store failed; stopping")]
    public static partial void StoreFailed(this ILogger logger, Exception exception);

    [LoggerMessage(15, LogLevel.Warning, "serving /health false")]
    public static partial void Unhealthy(this ILogger logger, string check, string reason);

    [LoggerMessage(16, LogLevel.Information, "finished auto revision compaction")]
    public static partial void AutoCompacted(this ILogger logger, long revision);

    [LoggerMessage(17, LogLevel.Warning, "connection limit reached; new ones wait")]
    public static partial void ConnectionsFull(this ILogger logger, int max);

    [LoggerMessage(18, LogLevel.Warning, "cannot accept connections; retrying")]
    public static partial void AcceptFailed(this ILogger logger, string reason);

    [LoggerMessage(19, LogLevel.Information, "received signal before the member served; shutting down")]
    public static partial void StoppedEarly(this ILogger logger, string reason);

    [LoggerMessage(20, LogLevel.Warning, "apply request took too long")]
    public static partial void SlowApply(
        this ILogger logger, TimeSpan took, TimeSpan expectedDuration, string prefix, string request);

    [LoggerMessage(21, LogLevel.Information, "finished scheduled compaction")]
    public static partial void Compacted(this ILogger logger, long compactRevision, TimeSpan took);

    [LoggerMessage(22, LogLevel.Warning, "this file system supports only slower writes")]
    public static partial void SlowFileSystem(this ILogger logger, string dataDir, string reason);

    [LoggerMessage(23, LogLevel.Information, "serving client traffic securely")]
    public static partial void ServingSecurely(this ILogger logger, string address);

    [LoggerMessage(24, LogLevel.Information, "certificate files changed; new connections use them")]
    public static partial void ReadCertificates(this ILogger logger, string files);

    [LoggerMessage(25, LogLevel.Warning, "changed certificate files cannot be used; keeping the old certificates")]
    public static partial void KeptCertificates(this ILogger logger, string files, string error);

    [LoggerMessage(26, LogLevel.Warning, "rejected connection on client endpoint")]
    public static partial void RejectedClient(this ILogger logger, string remoteAddr, string error);

    [LoggerMessage(27, LogLevel.Warning, "changed the log level until the next start")]
    public static partial void ChangedLevel(this ILogger logger, string logLevel);

    [LoggerMessage(28, LogLevel.Warning, "changed the quota until the next start")]
    public static partial void ChangedQuota(this ILogger logger, long quotaBytes);

    [LoggerMessage(29, LogLevel.Information, "found the members of the new cluster")]
    public static partial void FoundCluster(this ILogger logger, string discovery, string initialCluster);

    [LoggerMessage(30, LogLevel.Warning, "retry connecting to discovery service")]
    public static partial void DiscoveryFailed(this ILogger logger, string reason);

    [LoggerMessage(70, LogLevel.Information, "raft status changed")]
    public static partial void RaftStatus(
        this ILogger logger, string localMemberId, string role, long term, string leader);

    [LoggerMessage(74, LogLevel.Information, "installed the state of another member: the log did not reach back")]
    public static partial void InstalledState(
        this ILogger logger, string localMemberId, long appliedIndex, long currentRev);

    [LoggerMessage(75, LogLevel.Warning, "refused the state of another member; fetching it again")]
    public static partial void RefusedState(this ILogger logger, string localMemberId, string reason);

    [LoggerMessage(76, LogLevel.Information, "receiving the state of another member")]
    public static partial void ReceivingState(
        this ILogger logger, string localMemberId, long receivedBytes, long revision);

    [LoggerMessage(73, LogLevel.Information, "leadership transfer at shutdown")]
    public static partial void HandedOver(
        this ILogger logger, string localMemberId, string newLeader, bool finished);

    [LoggerMessage(71, LogLevel.Warning, "failed to publish local member to cluster through raft; retrying")]
    public static partial void PublishFailed(this ILogger logger, string localMemberId, string reason);

    [LoggerMessage(72, LogLevel.Error, "cannot listen for other members")]
    public static partial void CannotListenToPeers(this ILogger logger, string reason);

    [LoggerMessage(40, LogLevel.Information, "established TCP streaming connection with remote peer")]
    public static partial void EstablishedStream(
        this ILogger logger, string streamType, string localMemberId, string remotePeerId);

    [LoggerMessage(41, LogLevel.Warning, "lost TCP streaming connection with remote peer")]
    public static partial void LostStream(
        this ILogger logger, string streamType, string localMemberId, string remotePeerId, string error);

    [LoggerMessage(42, LogLevel.Information, "closed TCP streaming connection with remote peer")]
    public static partial void ClosedStream(
        this ILogger logger, string streamType, string localMemberId, string remotePeerId);

    [LoggerMessage(43, LogLevel.Information, "peer became active")]
    public static partial void PeerActive(this ILogger logger, string peerId);

    [LoggerMessage(44, LogLevel.Warning, "peer became inactive (message send to peer failed)")]
    public static partial void PeerInactive(this ILogger logger, string peerId, string error);

    [LoggerMessage(45, LogLevel.Information, "started remote peer")]
    public static partial void StartedPeer(this ILogger logger, string remotePeerId);

    [LoggerMessage(46, LogLevel.Information, "stopped remote peer")]
    public static partial void StoppedPeer(this ILogger logger, string remotePeerId);

    [LoggerMessage(47, LogLevel.Warning, "request sent was ignored by remote peer due to cluster ID mismatch")]
    public static partial void RefusedForCluster(
        this ILogger logger, string remotePeerId, string remotePeerClusterId, string localMemberClusterId);

    [LoggerMessage(
        48, LogLevel.Warning, "request sent was ignored by remote peer due to server version incompatibility")]
    public static partial void RefusedForVersion(
        this ILogger logger, string remotePeerId, int remotePeerVersion, int localVersion);

    [LoggerMessage(49, LogLevel.Warning, "request sent was ignored by remote peer; ID mismatch")]
    public static partial void RefusedForMember(
        this ILogger logger, string remotePeerId, string answeringPeerId, string reason);

    [LoggerMessage(50, LogLevel.Warning, "request cluster ID mismatch")]
    public static partial void RejectedCluster(
        this ILogger logger,
        string localMemberId,
        string localMemberClusterId,
        string remotePeerId,
        string remotePeerClusterId);

    [LoggerMessage(51, LogLevel.Warning, "ignored streaming request; ID mismatch")]
    public static partial void RejectedStream(
        this ILogger logger, string localMemberId, string remotePeerId, string requestedPeerId, string reason);

    [LoggerMessage(52, LogLevel.Warning, "rejected connection on peer endpoint")]
    public static partial void RejectedPeerConnection(this ILogger logger, string localMemberId, string error);

    [LoggerMessage(53, LogLevel.Warning, "dropped messages of remote peer")]
    public static partial void DroppedMessage(
        this ILogger logger, string localMemberId, string remotePeerId, string reason);

    [LoggerMessage(54, LogLevel.Warning, "peer connection limit reached; rejecting new ones")]
    public static partial void TooManyPeerConnections(this ILogger logger, int max);

    [LoggerMessage(
        55, LogLevel.Warning, "closed a connection whose client does not read, since others need the memory")]
    public static partial void ClientIsStuck(this ILogger logger, string remoteAddress);

    [LoggerMessage(
        56, LogLevel.Warning, "rejected a peer with another version of the protocol; replace the older program")]
    public static partial void RejectedVersion(
        this ILogger logger, string localMemberId, string remotePeerId, int remotePeerVersion, int localVersion);

    [LoggerMessage(
        57, LogLevel.Warning, "refused requests of a peer with a newer program; replace the program of this member")]
    public static partial void RefusedRequests(this ILogger logger, string localMemberId, string remotePeerId);

    [LoggerMessage(
        60, LogLevel.Critical, "this member's state differs from the majority's; not serving until it is replaced")]
    public static partial void StateIsWrong(this ILogger logger, string localMemberId, long appliedIndex);

    [LoggerMessage(61, LogLevel.Critical, "members have different states, none of them a majority; raising CORRUPT")]
    public static partial void StatesDiffer(this ILogger logger, string localMemberId);

    [LoggerMessage(62, LogLevel.Information, "starting initial corruption check")]
    public static partial void CheckingHistory(this ILogger logger, string localMemberId);

    [LoggerMessage(63, LogLevel.Information, "initial corruption checking passed; no corruption")]
    public static partial void HistoryIsSame(this ILogger logger, string localMemberId, int numberOfPeersChecked);

    [LoggerMessage(64, LogLevel.Information, "finished peer corruption check")]
    public static partial void ComparedHistory(this ILogger logger, int numberOfPeersChecked);

    [LoggerMessage(65, LogLevel.Critical, "same compact revision then hashes must match; raising CORRUPT")]
    public static partial void HistoryDiffers(this ILogger logger, string corruptMemberId, long compactRevision);

    [LoggerMessage(66, LogLevel.Warning, "failed to check hash KV")]
    public static partial void CannotCompareHistory(this ILogger logger, string reason);

    [LoggerMessage(67, LogLevel.Warning, "the certificate is not valid at this time; others will refuse it")]
    public static partial void CertificateIsNotValid(this ILogger logger, string file, string from, string to);

    [LoggerMessage(68, LogLevel.Warning, "cannot send traces; retrying")]
    public static partial void CannotSendTraces(this ILogger logger, string address, string reason);

    [LoggerMessage(80, LogLevel.Critical, "a read found damaged data; raising CORRUPT")]
    public static partial void FoundDamage(this ILogger logger, string localMemberId, string damage);

    [LoggerMessage(81, LogLevel.Error, "cannot read the disk")]
    public static partial void CannotRead(this ILogger logger, string localMemberId, string error);

    [LoggerMessage(82, LogLevel.Information, "placed the log")]
    public static partial void MovedLog(this ILogger logger, string walDir);

    [LoggerMessage(83, LogLevel.Information, "found a directory of etcd; taking it over")]
    public static partial void TakingOver(
        this ILogger logger, string etcdFiles, string localMemberId, int members, int entriesOnlyInLog);

    [LoggerMessage(
        84,
        LogLevel.Warning,
        "waiting until every member of etcd is replaced; if one is lost, start the newest with --force-new-cluster")]
    public static partial void WaitsForTakeover(this ILogger logger, string missing, string newest);

    [LoggerMessage(
        212,
        LogLevel.Warning,
        "waiting for every member to be restored and started, since etcdutl has restored this one; to start with a "
        + "majority, restore each with `keelson store snapshot restore` instead")]
    public static partial void WaitsForAllRestored(this ILogger logger, string missing);

    [LoggerMessage(
        213,
        LogLevel.Warning,
        "waiting, since a cluster runs at a peer's address that did not begin with this member's files of etcd. To "
        + "join it, stop this member and run `keelson store rejoin`. To serve these files, stop that cluster, and "
        + "restore all members")]
    public static partial void WaitsBesideRunning(this ILogger logger, string url, string generation);

    [LoggerMessage(
        214,
        LogLevel.Warning,
        "waiting, since etcdutl has restored another member and not this one: restore this one too, or keep its files "
        + "with --force-new-cluster")]
    public static partial void MissedRestore(this ILogger logger, string restored);

    [LoggerMessage(85, LogLevel.Warning, "took over etcd's data; its files stay unchanged until you delete them")]
    public static partial void TookOver(this ILogger logger, string etcdFiles, long currentRev);

    [LoggerMessage(
        86, LogLevel.Warning, "another member took over etcd's data; the files here stay until you delete them")]
    public static partial void JoinsTakeover(this ILogger logger, string etcdFiles);

    [LoggerMessage(87, LogLevel.Information, "etcd's files were taken over and are not used; they may be deleted")]
    public static partial void KeptEtcdFiles(this ILogger logger, string etcdFiles);

    [LoggerMessage(88, LogLevel.Information, "The server is ready to downgrade")]
    public static partial void HandedBack(this ILogger logger, string etcdFiles);

    [LoggerMessage(89, LogLevel.Warning, "etcd cannot start on this directory")]
    public static partial void CannotHandBack(this ILogger logger, string reason);

    [LoggerMessage(90, LogLevel.Warning, "the store is full: new data is refused until there is room")]
    public static partial void StoreIsFull(this ILogger logger, long usedBytes, long quotaBytes, bool disksHaveRoom);

    [LoggerMessage(91, LogLevel.Warning, "the store has room again")]
    public static partial void StoreHasRoom(this ILogger logger, long usedBytes, long quotaBytes);

    [LoggerMessage(92, LogLevel.Warning, "this member's disk is nearly full: free space on it")]
    public static partial void DiskIsLow(this ILogger logger, string directory, long bytesBeyondReserve);

    [LoggerMessage(140, LogLevel.Warning, "closed a watch as compacted")]
    public static partial void WatchOverflowed(this ILogger logger, string reason, long readableRevision);

    [LoggerMessage(211, LogLevel.Warning, "closed large responses that were not read, and held up a compaction")]
    public static partial void EndedPausedReads(this ILogger logger, int count);

    [LoggerMessage(210, LogLevel.Warning, "refused a response that is too large")]
    public static partial void RefusedResponse(
        this ILogger logger, string method, string remote, long readableRevision, string? reason);
}
