using System.Diagnostics.CodeAnalysis;

namespace Keelson.Rpc.Reservations;

/// <summary>
/// What one request has of the <see cref="RequestMemory"/>: the larger of what its connection has buffered for it and
/// what its reader has reserved. The object is used again for later requests. Any thread.
/// </summary>
/// <param name="evicted">
/// Runs on the thread pool after an eviction, unless a reader has asked for <see cref="Eviction"/>. By then the request
/// may have ended, so it must look at <see cref="IsEvicted"/>.
/// </param>
[SuppressMessage("Design", "CA1001", Justification = "A source without a timer holds nothing to release.")]
internal sealed class RequestShare(RequestMemory memory, Action evicted)
{
    private RequestPool? _pool;
    private LinkedListNode<(RequestShare Share, long Since)>? _upload;
    private CancellationTokenSource? _eviction;
    private long _buffered;
    private long _reserved;
    private bool _isKept;
    private volatile bool _isEvicted;

    /// <summary>False while there is nothing to release, so that tiny requests take no lock.</summary>
    private volatile bool _isUsed;

    public long Bytes => Math.Max(_buffered, _reserved);

    /// <summary>Whether the request was too slow and has lost its memory. It must not be handled then.</summary>
    public bool IsEvicted => _isEvicted;

    /// <summary>Cancelled at an eviction. Valid until the next release.</summary>
    public CancellationToken Eviction
    {
        get
        {
            lock (memory.Lock)
            {
                _isUsed = true;
                return _isEvicted ? new CancellationToken(canceled: true) : (_eviction ??= new()).Token;
            }
        }
    }

    /// <summary>Sets how much the connection buffers; false if that does not fit.</summary>
    public bool TryBuffer(long bytes)
    {
        if (bytes == 0 && !_isUsed)
        {
            return true;
        }

        lock (memory.Lock)
        {
            return TrySet(bytes, _reserved);
        }
    }

    /// <summary>Raises the reader's reservation to at least this size; false if that does not fit.</summary>
    public bool TryReserve(long bytes)
    {
        lock (memory.Lock)
        {
            return TrySet(_buffered, Math.Max(bytes, _reserved));
        }
    }

    /// <summary>The request has arrived, and is not evicted any more. False if it is too late for that.</summary>
    public bool TryKeep()
    {
        if (!_isUsed)
        {
            return true;
        }

        lock (memory.Lock)
        {
            _isKept = true;
            EndUpload();
            return !_isEvicted;
        }
    }

    /// <summary>The reader has finished with a message. Further ones may follow on the stream.</summary>
    public void Release() => Release(endsRequest: false);

    /// <summary>The request has ended, and the next one may be admitted even if this one was evicted.</summary>
    public void End() => Release(endsRequest: true);

    /// <summary>Called by the pool, under the lock.</summary>
    public void Evict()
    {
        TrySet(0, 0);
        _isEvicted = _isUsed = true;
        Action tell = _eviction is { } source ? source.Cancel : evicted;
        ThreadPool.UnsafeQueueUserWorkItem(static tell => tell(), tell, preferLocal: false);
    }

    private void Release(bool endsRequest)
    {
        if (!_isUsed)
        {
            return;
        }

        lock (memory.Lock)
        {
            _isEvicted &= !endsRequest;
            _isKept = false;
            _eviction = null;
            TrySet(_buffered, 0);
        }
    }

    private bool TrySet(long buffered, long reserved)
    {
        long bytes = Math.Max(buffered, reserved);
        // A share that shrinks stays in its pool, where it is sure to fit.
        RequestPool? pool = bytes == 0 ? null : bytes <= Bytes ? _pool : memory.PoolOf(bytes);
        if (bytes > Bytes && (_isEvicted || !TryMakeRoom(pool!, bytes)))
        {
            return false;
        }

        if (pool != _pool)
        {
            EndUpload();
        }

        _pool?.UsedBytes -= Bytes;
        (_pool, _buffered, _reserved) = (pool, buffered, reserved);
        _pool?.UsedBytes += Bytes;
        _upload ??= _isKept ? null : _pool?.AddUpload(this);
        _isUsed = bytes > 0 || _isEvicted || _isKept || _eviction is not null;
        return true;
    }

    private bool TryMakeRoom(RequestPool pool, long bytes)
    {
        long held = pool == _pool ? Bytes : 0;
        if (!pool.Fits(bytes, held))
        {
            pool.EvictSlowUploads(this);
        }

        return pool.Fits(bytes, held);
    }

    private void EndUpload()
    {
        _upload?.List!.Remove(_upload);
        _upload = null;
    }
}
