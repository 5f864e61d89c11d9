namespace Keelson.Client.Connections;

/// <summary>
/// Sends requests over new connections when certificates were renewed: a connection keeps the one that it was made
/// with, and the server refuses its requests when that has expired (client-go, transport/cert_rotation.go).
/// </summary>
internal sealed class RenewingHandler : HttpMessageHandler
{
    private static readonly TimeSpan FileAge = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly ServerAccess _access;
    private readonly PluginCredentials? _plugin;
    private readonly TimeProvider _time;
    private readonly Func<TlsIdentity, HttpMessageHandler> _connect;
    private TlsIdentity _files;

    /// <summary>Null before the first request: the files may be newer than the configuration.</summary>
    private long? _readAt;

    private Pool _pool;

    /// <param name="access">Has the certificates, and the files that they came from.</param>
    /// <param name="plugin">A plugin whose certificate is taken instead; null for none.</param>
    /// <param name="time">Times the reloading of the files.</param>
    /// <param name="connect">Makes a pool of connections.</param>
    /// <exception cref="FormatException">A certificate or the key is not what it should be.</exception>
    public RenewingHandler(
        ServerAccess access,
        PluginCredentials? plugin,
        TimeProvider time,
        Func<TlsIdentity, HttpMessageHandler> connect)
    {
        _access = access;
        _plugin = plugin;
        _time = time;
        _connect = connect;
        _files = new TlsIdentity(access.CABundle.Text, access.Certificate.Text, access.Key.Text);
        _pool = new Pool(_files, connect(_files));
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Pool pool = Enter();
        try
        {
            return await pool.Http.SendAsync(request, cancellationToken);
        }
        finally
        {
            pool.Leave();
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _pool.Http.Dispose();
        }

        base.Dispose(disposing);
    }

    private Pool Enter()
    {
        lock (_lock)
        {
            try
            {
                Renew();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
            {
                // Certificate and key are replaced one after the other. The old pair is probably good for a while.
            }

            _pool.Enter();
            return _pool;
        }
    }

    private void Renew()
    {
        TlsIdentity files = _files;
        if (_readAt is not { } last || _time.GetElapsedTime(last) >= FileAge)
        {
            _readAt = _time.GetTimestamp();
            files = new TlsIdentity(
                _access.CABundle.ReadAgain(), _access.Certificate.ReadAgain(), _access.Key.ReadAgain());
        }

        TlsIdentity wanted = _plugin?.Identity is var (certificate, key)
            ? files with { Certificate = certificate, Key = key }
            : files;
        if (wanted != _pool.Identity)
        {
            Pool old = _pool;
            _pool = new Pool(wanted, _connect(wanted));
            _files = files;
            old.Leave();
        }
    }

    /// <summary>
    /// A pool of connections that closes once it has been replaced and no request waits in it. Its watches run to their
    /// end.
    /// </summary>
    private sealed class Pool(TlsIdentity identity, HttpMessageHandler handler)
    {
        private int _users = 1;

        public TlsIdentity Identity => identity;

        public HttpMessageInvoker Http { get; } = new(handler);

        public void Enter() => Interlocked.Increment(ref _users);

        public void Leave()
        {
            if (Interlocked.Decrement(ref _users) == 0)
            {
                Http.Dispose();
            }
        }
    }
}
