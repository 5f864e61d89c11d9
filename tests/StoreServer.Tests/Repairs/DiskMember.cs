using System.Text;
using Keelson.Etcd;
using Keelson.EtcdServer;
using Keelson.Processes;
using Keelson.Rpc;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Tests.Peers;

namespace Keelson.StoreServer.Tests.Repairs;

/// <summary>A whole server on loopback, whose directory a test damages.</summary>
internal sealed class DiskMember(StoreServerOptions options)
{
    /// <summary>Windows opens the file of a running member only like this.</summary>
    private const FileShare Sharing = FileShare.ReadWrite | FileShare.Delete;

    private CancellationTokenSource? _starting;
    private Task _started = Task.CompletedTask;
    private StoreNode? _node;

    public StoreServerOptions Options { get; set; } = options;

    public FaultyFileCalls Disk { get; } = new();

    public LogLines Log { get; } = new();

    public StoreNode Node => _node!;

    public bool IsLeader => _node?.IsLeader == true;

    public string Folder => Options.DataDirectory;

    public ulong Id => IdentityFile.Parse(File.ReadAllBytes(PathOf("identity")))!.Identity.Member.Value;

    public string PathOf(string name) => Path.Combine(Folder, name);

    public string[] Files(string pattern) => [.. Directory.GetFiles(Folder, pattern).Order(StringComparer.Ordinal)];

    /// <summary>Completes when the member serves.</summary>
    public Task StartAsync()
    {
        CancellationToken token = (_starting = new CancellationTokenSource(TestWait.Limit)).Token;
        return _started = Task.Run(
            async () => _node = await EtcdInterfaces.OpenNodeAsync(Options with { OpenDisk = Disk.Open }, Log, token),
            token);
    }

    public async Task StopAsync()
    {
        (Disk.Stalls, Disk.HoldsMaintenance, Disk.WriteDelay) = (false, false, default);
        if (_starting is not null)
        {
            await _starting.CancelAsync();
        }

        await Task.WhenAny(_started);
        if (Interlocked.Exchange(ref _node, null) is { } node)
        {
            await node.StopAsync("");
            await node.DisposeAsync();
        }
    }

    public async Task RestartAsync(Action whileDown)
    {
        await StopAsync();
        whileDown();
        await StartAsync();
    }

    /// <summary>Changes a bit wherever these files have the text.</summary>
    public void Flip(string pattern, string text)
    {
        int flipped = 0;
        foreach (string path in Files(pattern))
        {
            byte[] bytes = ReadShared(path);
            int offset = StoredFile.Find(bytes, Encoding.UTF8.GetBytes(text));
            if (offset >= 0)
            {
                using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, Sharing);
                RandomAccess.Write(file, [(byte)(bytes[offset] ^ 1)], offset);
                flipped++;
            }
        }

        Assert.That(flipped, Is.Positive, $"{text} in {pattern}");
    }

    public static void Cut(string path, long length)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, Sharing);
        RandomAccess.SetLength(file, length);
    }

    public void Delete(string pattern) => Array.ForEach(Files(pattern), File.Delete);

    public async Task<RpcStatus> PutAsync(string key, string value) => (await Node.KeyValues!.PutAsync(
        new PutCommand(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value)), default)).Status;

    /// <summary>The value of a linearizable read, or the code of its error.</summary>
    public async Task<string> GetAsync(string key)
    {
        RpcResult<RangeReply> result =
            await Node.KeyValues!.RangeAsync(new RangeCommand(KeyBounds.Single(Encoding.UTF8.GetBytes(key))), default);
        using RangeReply? reply = result.Value;
        return reply is null
            ? $"{result.Status.Code}"
            : string.Concat(reply.Values.Select(static value => Encoding.UTF8.GetString(value.Value.Span)));
    }

    /// <summary>Waits until the member has the value. Until then it may only be unavailable.</summary>
    public async Task ExpectAsync(string key, string value)
    {
        using var timeout = new CancellationTokenSource(TestWait.Limit);
        string found;
        while ((found = await GetAsync(key)) == nameof(StatusCode.Unavailable) && !timeout.IsCancellationRequested)
        {
            await Task.Delay(20);
        }

        Assert.That(found, Is.EqualTo(value));
    }

    /// <summary>The status code and the body of an HTTP page.</summary>
    public async Task<string> PageAsync(string path)
    {
        using var http = new HttpClient();
        using HttpResponseMessage response = await http.GetAsync(new Uri(Node.Addresses[0] + path));
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    public static byte[] ReadShared(string path)
    {
        using var file = File.OpenHandle(path, share: Sharing);
        var bytes = new byte[RandomAccess.GetLength(file)];
        return bytes[..RandomAccess.Read(file, bytes, 0)];
    }
}
