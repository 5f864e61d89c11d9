using System.Diagnostics;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.SnapshotFiles;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// Streams a backup in blobs; the last 32 bytes are the SHA-256 of all before them. Writes continue meanwhile. A client
/// that does not read retains one snapshot and one buffer until its call times out.
/// </summary>
internal sealed class SnapshotHandler(ServedStore store, ReadGates gates) : IStreamHandler
{
    private const int RemainingField = 2;
    private const int BlobField = 3;
    private const int VersionField = 4;

    /// <summary>How much is read from the disk at a time; sent in etcd's blobs of 32 KiB.</summary>
    private const int PieceBytes = 1 << 20;

    /// <summary>The same time that compaction waits for a stalled backup.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(10);

    public async ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
    {
        if (await requests.ReadAsync(Etcd.SnapshotRequest.Parser) is { Status: { IsOK: false } error })
        {
            return error;
        }

        using IDisposable? turn = await gates.EnterWholeAsync(call.CancellationToken);
        if (turn is null)
        {
            return Etcd.EtcdErrors.TooManyRequests;
        }

        long started = Stopwatch.GetTimestamp();
        try
        {
            string version = store.Cluster.StorageVersion;
            using BackupStream snapshot = await Task.Run(() => store.Engine.Snapshots.Begin(
                store.Cluster.Roster.ToBackupMembers(),
                state => state with { HasStorageVersion = version == EtcdVersion.Storage }));
            RpcStatus status = await SendAsync(snapshot, Encoding.ASCII.GetBytes(version), call, responses);
            store.Metrics.SnapshotSeconds.Record(Stopwatch.GetElapsedTime(started).TotalSeconds);
            return status;
        }
        catch (StoreException exception)
        {
            return ErrorStatus.Of(exception.Error);
        }
    }

    private async Task<RpcStatus> SendAsync(
        BackupStream snapshot, byte[] version, RpcCall call, IMessageWriter responses)
    {
        await using var reader = new StalledReaderTimer(call, IdleTimeout);
        byte[] piece = BytePool.Rent(PieceBytes);
        try
        {
            while (!store.Stopping.IsCancellationRequested)
            {
                int length = await Task.Run(() => snapshot.Read(piece.AsSpan(0, PieceBytes)));
                if (length == 0)
                {
                    return RpcStatus.OK;
                }

                for (int sent = 0; sent < length; sent += BoltWriter.PieceBytes)
                {
                    int blob = Math.Min(BoltWriter.PieceBytes, length - sent);
                    long remaining = snapshot.RemainingBytes + (length - sent - blob);
                    Write(responses.Begin(), piece.AsSpan(sent, blob), remaining, version);
                    if (!await responses.SendAsync())
                    {
                        return call.CancellationStatus;
                    }

                    reader.Reset();
                }
            }

            return ErrorStatus.Of(StoreError.Stopped);
        }
        finally
        {
            BytePool.Return(piece);
        }
    }

    private static void Write(IBufferWriter<byte> response, ReadOnlySpan<byte> blob, long remaining, byte[] version)
    {
        int size = ProtoSize.Int64(RemainingField, remaining)
            + ProtoSize.Bytes(BlobField, blob.Length)
            + ProtoSize.Bytes(VersionField, version.Length);
        var writer = new ProtoWriter(response.GetSpan(size));
        writer.Int64(RemainingField, remaining);
        writer.Bytes(BlobField, blob);
        writer.Bytes(VersionField, version);
        response.Advance(writer.Position);
    }
}
