using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;
using Keelson.Processes;

namespace Keelson.Bench.Load.Servers;

/// <summary>One server, running or not, with a data directory of its own.</summary>
internal sealed class ServerProcess : IDisposable
{
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan ScrapeInterval = TimeSpan.FromMilliseconds(50);

    // An interrupted run must not leave servers or data behind. Also the lock for all cleanup: the program may be
    // exiting on one thread while another is still cleaning up.
    private static readonly HashSet<ServerProcess> Running = [];

    private readonly ServerKind _kind;
    private readonly IServerPlan _plan;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<string> _lastLines = [];
    private readonly MemoryLimit? _limit;
    private ChildProcess? _process;

    static ServerProcess()
    {
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            lock (Running)
            {
                Running.ToList().ForEach(server => server.Dispose());
            }
        };
    }

    /// <summary>Makes its directory; starts nothing yet.</summary>
    public ServerProcess(ServerKind kind, string root, IServerPlan plan)
    {
        _kind = kind;
        _plan = plan;
        _limit = kind.MemoryBytes is { } bytes ? MemoryLimit.Create(bytes) : null;
        Folder = Path.GetFullPath(Path.Combine(root, $"{kind.Name}-{Guid.NewGuid():N}"));
        Directory.CreateDirectory(Folder);
        lock (Running)
        {
            Running.Add(this);
        }
    }

    public string Name => _kind.Name;

    /// <summary>The data directory.</summary>
    public string Folder { get; }

    public IPEndPoint Client => _plan.Client;

    public TargetMember Member => new(Client, Id, Folder);

    public Target Target => new(Name, Member) { LastLines = LastLines };

    public int Id => _process?.Id ?? throw new InvalidOperationException("the server is not started");

    public bool IsRunning => _process?.HasExited == false;

    public bool RanOutOfMemory => _limit?.KillsCount > 0;

    /// <summary>Starts on an empty data directory and waits until it serves.</summary>
    public static ServerProcess StartFresh(ServerKind kind, string root) =>
        StartFresh(() => new ServerProcess(kind, root, MemberPlan.Make(1)[0]));

    /// <param name="create">Called again if the server's port was taken.</param>
    public static ServerProcess StartFresh(Func<ServerProcess> create) =>
        TakenPort.Start(create, static server => server.Start());

    /// <summary>From the start of the program until it says that it is ready.</summary>
    public TimeSpan Start()
    {
        long began = Stopwatch.GetTimestamp();
        Launch();
        WaitUntilReady();
        return Stopwatch.GetElapsedTime(began);
    }

    /// <summary>
    /// Starts the program without waiting, since a cluster's initial members only become ready together.
    /// </summary>
    public void Launch()
    {
        (string program, string[] arguments) = (_kind.Program, [.. _kind.ArgumentsFor(_plan, Folder)]);
        if (_limit is not null)
        {
            (program, arguments) = _limit.Wrap([program, .. arguments]);
        }

        ProcessStartInfo start = new(program, arguments) { WorkingDirectory = Folder };
        lock (_lastLines)
        {
            _lastLines.Clear();
        }

        _process?.Dispose();
        _process = new ChildProcess(start, (line, _) => Keep(line));
    }

    public void WaitUntilReady() => WaitUntil(IsReady);

    public void WaitUntil(Func<bool> isReady)
    {
        long began = Stopwatch.GetTimestamp();
        while (!isReady())
        {
            if (!IsRunning)
            {
                // Waits for its last lines.
                Current().WaitForEnd();
                throw new IOException($"{Name} ended before it was ready:\n{LastLines()}");
            }

            if (Stopwatch.GetElapsedTime(began) > ReadyTimeout)
            {
                throw new IOException($"{Name} did not become ready:\n{LastLines()}");
            }

            Thread.Sleep(ProbeInterval);
        }
    }

    /// <summary>From the start of the program until it has applied what the leader had applied then.</summary>
    public TimeSpan CatchUp(ServerProcess leader, TimeSpan timeout)
    {
        const string Applied = "etcd_server_proposals_applied_total";
        double? goal = leader.Metric(Applied);
        long began = Stopwatch.GetTimestamp();
        Launch();
        while (!(Metric(Applied) >= goal))
        {
            if (!IsRunning || Stopwatch.GetElapsedTime(began) > timeout)
            {
                throw new IOException(
                    $"{Name} has not caught up: it has applied {Metric(Applied)} of {goal}\n{LastLines()}");
            }

            Thread.Sleep(ScrapeInterval);
        }

        WaitUntilReady();
        return Stopwatch.GetElapsedTime(began);
    }

    /// <summary>SIGTERM, and the time until the process is gone.</summary>
    public TimeSpan Stop()
    {
        long began = Stopwatch.GetTimestamp();
        Current().Terminate();
        try
        {
            Current().WaitForEnd(StopTimeout);
        }
        catch (TimeoutException exception)
        {
            throw new IOException($"{Name} did not stop within {StopTimeout}:\n{LastLines()}", exception);
        }

        return Stopwatch.GetElapsedTime(began);
    }

    /// <summary>SIGKILL: what a crash leaves behind.</summary>
    public void Kill() => Current().Kill();

    /// <summary>SIGKILL without waiting for the exit, for callers that measure from the kill.</summary>
    public void BeginKill() => Current().BeginKill();

    public ProcessSample Sample() => ProcessSample.Take(Id);

    /// <summary>Length of all files in the data directory, preallocated space included.</summary>
    public long DiskBytes() => new DirectoryInfo(Folder).EnumerateFiles("*", SearchOption.AllDirectories)
        .Where(static file => file.Exists)
        .Sum(static file => file.Length);

    /// <summary>A counter of /metrics; null when the server has none of this name.</summary>
    public double? Metric(string name) => CounterSample.ParseMetric(Target.Scrape(Client), name);

    public void Dispose()
    {
        lock (Running)
        {
            if (!Running.Remove(this))
            {
                return;
            }

            _process?.Dispose();
            _limit?.Dispose();
            _http.Dispose();
            if (Directory.Exists(Folder))
            {
                Directory.Delete(Folder, recursive: true);
            }
        }
    }

    private ChildProcess Current() => _process ?? throw new InvalidOperationException("the server is not started");

    private bool IsReady()
    {
        if (_plan.ReadyLine is { } line)
        {
            lock (_lastLines)
            {
                return _lastLines.Contains(line);
            }
        }

        // A refused connection costs microseconds; the HTTP client's own failure costs milliseconds.
        using Socket probe = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            probe.Connect(Client);
            using HttpRequestMessage request = new(HttpMethod.Get, new Uri($"http://{Client}/readyz"));
            using HttpResponseMessage response = _http.Send(request);
            return response.IsSuccessStatusCode || (response.StatusCode == HttpStatusCode.NotFound && AnswersRead());
        }
        catch (Exception failure) when (failure is SocketException or HttpRequestException or TaskCanceledException)
        {
            return failure is HttpRequestException && AnswersRead();
        }
    }

    /// <summary>etcd 3.4 has no /readyz, and other stores speak nothing but gRPC.</summary>
    private bool AnswersRead()
    {
        try
        {
            return _plan is MemberPlan
                && Session.Call(Target, RpcMethod.Range, EtcdRequest.Interval("/ready"u8, [])).Length > 0;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private void Keep(string line)
    {
        const int linesMax = 40;
        lock (_lastLines)
        {
            _lastLines.Add(line);
            if (_lastLines.Count > linesMax)
            {
                _lastLines.RemoveAt(0);
            }
        }
    }

    /// <summary>Its last output, which usually says why it exited.</summary>
    public string LastLines()
    {
        lock (_lastLines)
        {
            return string.Join('\n', _lastLines);
        }
    }
}
