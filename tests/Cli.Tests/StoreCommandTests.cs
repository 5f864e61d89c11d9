using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Keelson.Cli.Commands;
using Keelson.Processes;
using Keelson.Wire;

namespace Keelson.Cli.Tests;

/// <summary>Goal: the program behaves as scripts and test suites expect.</summary>
[Category("Long")]
internal sealed class StoreCommandTests
{
    /// <summary>For a shell that replaces itself by a program, whose every write to stderr fails.</summary>
    private static readonly string[] WithoutErrors = ["-c", "exec \"$@\" 2>/dev/full", "sh"];

    private string _directory = null!;

    private string[] ServeArguments =>
    [
        "store", "--data-dir", _directory, "--listen-client-urls", "http://127.0.0.1:0",
        "--advertise-client-urls", "http://127.0.0.1:2379",
    ];

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-cli-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    [Category("Basic")]
    public async Task Version_HasEtcdsForm_ExitsZero()
    {
        using KeelsonProcess process = KeelsonProcess.Start("store", "--version");
        Assert.That(await process.WaitForExitAsync(), Is.Zero);
        Assert.That(process.Text, Does.Match(@"^etcd Version: 3\.6\.\d+\n"));
    }

    // Goal: a manifest that starts etcd starts the store when this program is in etcd's place.
    [TestCase("/usr/local/bin/etcd", "--name a", ExpectedResult = "--name a")]
    [TestCase("etcd", "", ExpectedResult = "")]
    [TestCase("/usr/local/bin/keelson", "store --name a", ExpectedResult = "--name a")]
    [TestCase("/usr/local/bin/keelson", "store verify a", ExpectedResult = null)]
    [TestCase("/usr/local/bin/keelson", "--name a", ExpectedResult = null)]
    [TestCase("/usr/bin/keelson", "/usr/local/bin/etcd --name a", ExpectedResult = "--name a")]
    [TestCase("/usr/bin/keelson", "etcd", ExpectedResult = "")]
    [TestCase("/usr/bin/keelson", "keelson store --name a", ExpectedResult = "--name a")]
    [TestCase("/usr/bin/keelson", "etcd gateway start", ExpectedResult = null)]
    [TestCase("etcd", "--data-dir=/var/lib/etcd", ExpectedResult = "--data-dir=/var/lib/etcd")]
    public string? Flags_OfEtcd_AreTakenUnderItsNameToo(string program, string arguments)
    {
        string[] words = arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        (program, words) = StoreCommand.SkipEntrypoint(program, words);
        return StoreCommand.FindFlags(program, words) is { } flags ? string.Join(' ', flags) : null;
    }

    [TestCase("store", "--help")]
    [TestCase("--help")]
    [TestCase("up", "--help")]
    [TestCase("apiserver", "--help")]
    public async Task Help_ExitsZero(params string[] arguments)
    {
        using KeelsonProcess process = KeelsonProcess.Start(arguments);
        Assert.That(await process.WaitForExitAsync(), Is.Zero);
        Assert.That(process.Text, Does.Contain("--"));
    }

    // Goal: the server's help lists its tools.
    [Test]
    public async Task StoreHelp_NamesEveryTool()
    {
        using KeelsonProcess process = KeelsonProcess.Start("store", "--help");
        Assert.That(await process.WaitForExitAsync(), Is.Zero);
        foreach (string tool in (string[])["snapshot", "verify", "inspect", "hashkv", "acknowledge-loss", "rejoin"])
        {
            Assert.That(process.Text, Does.Match($@"
  keelson store {tool} +[A-Z]"));
        }
    }

    [TestCase("--api-port")]
    [TestCase("--store-port")]
    public async Task Up_WithAPortInUse_SaysWhatElseToChoose(string option)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        int port = ((IPEndPoint)listener.LocalEndpoint).Port;
        using KeelsonProcess process = KeelsonProcess.Start("up", "--data-dir", _directory, option, $"{port}");
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1));
        Assert.That(process.Text, Does.Contain("address already in use").And.Match($"; .*{option} choose"));
        Assert.That(process.Text, Does.Not.Contain(".;"));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Up_WithAMetricsUrl_ShowsItsStoreThere_ButNoData()
    {
        string url = $"http://127.0.0.1:{LoopbackPort.FindFree()}";
        using KeelsonProcess process = KeelsonProcess.Start(
            "up", "--data-dir", _directory, "--api-port", "0", "--listen-metrics-urls", url,
            "--quota-backend-bytes", "100000000");
        await process.WaitForLineAsync("Ctrl+C");
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        Assert.That(
            await http.GetStringAsync(new Uri("metrics", UriKind.Relative)),
            Does.Contain("\netcd_server_has_leader 1")
                .And.Match(@"\netcd_server_quota_backend_bytes (1e\+08|10{8})\n"));
        using var everything = new StringContent("""{"key":"AA==","range_end":"AA=="}""");
        using HttpResponseMessage data = await http.PostAsync(new Uri("v3/kv/range", UriKind.Relative), everything);
        Assert.That(data.StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
    }

    [Test]
    public async Task Up_InAStoresOwnDirectory_SaysWhereItBelongs()
    {
        await File.WriteAllTextAsync(Path.Combine(_directory, "identity"), "");
        using KeelsonProcess process = KeelsonProcess.Start("up", "--data-dir", _directory, "--api-port", "0");
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1));
        Assert.That(process.Text, Does.Contain($"mv {_directory}.old {_directory}/store"));
    }

    [TestCase("flag provided but not defined: -nosuch", "store", "--nosuch")]
    [TestCase("'extra' is not a valid flag", "store", "extra")]
    [TestCase("KeyFile and CertFile must both be present", "store", "--cert-file", "x")]
    [TestCase("nosuch", "nosuch")]
    [TestCase("--nosuch", "up", "--nosuch")]
    [TestCase("--store-port takes 0", "up", "--store-port", "65536")]
    [TestCase("--api-port takes 0 (any that is free) to 65535, not \"x\"", "up", "--api-port", "x")]
    [TestCase("--listen-metrics-urls takes URLs such as", "up", "--listen-metrics-urls", "127.0.0.1:2381")]
    [TestCase("--eviction-hard takes thresholds such as", "up", "--eviction-hard", "memory<1Gi")]
    [TestCase("--eviction-hard takes thresholds such as", "node", "--eviction-hard", "memory.available<lots")]
    [TestCase("--quota-backend-bytes takes 67108864 or more", "up", "--quota-backend-bytes", "1")]
    [TestCase("is for the built-in store", "up", "--store-endpoints=http://127.0.0.1:1",
        "--quota-backend-bytes=8GiB")]
    [TestCase("is yet to come", "history", "--at", "2999-01-01")]
    [TestCase("write 930 or 09:30", "restore", "backup", "--at", "0930")]
    [TestCase("--secure-port takes 0", "apiserver", "--secure-port", "-1")]
    [TestCase("--max-requests-inflight takes a number", "apiserver", "--max-requests-inflight", "many")]
    [TestCase("--rev takes a revision, not \"new\"", "store", "hashkv", "--rev", "new", "data")]
    public async Task Usage_Wrong_ExitsTwo(string text, params string[] arguments)
    {
        using KeelsonProcess process = KeelsonProcess.Start(arguments);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(2));
        Assert.That(process.Text, Does.Contain(text));
    }

    [Test]
    public async Task View_WithoutATemporaryFolder_NamesIt()
    {
        using KeelsonProcess process = KeelsonProcess.StartWrapped(
            "env",
            [$"TMPDIR={_directory}/none", .. KeelsonProcess.Program, "store", "snapshot", "restore", "a", "--serve"]);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1));
        Assert.That(process.Text, Does.Contain($"{_directory}/none").And.Contain("TMPDIR"));
    }

    [Test]
    public async Task ConfigurationFile_ThatIsNotUtf8_IsNamed()
    {
        string path = Path.Combine(_directory, "etcd.yml");
        await File.WriteAllBytesAsync(path, [.. "name: caf"u8, 0xe9, (byte)'\n']);
        using KeelsonProcess process = KeelsonProcess.Start("store", "--config-file", path);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(2));
        Assert.That(process.Text, Does.Contain($"{path} is not UTF-8 (it has the byte 0xe9)"));
    }

    [Test]
    public async Task Up_WhereNoDirectoryCanBe_SaysSo()
    {
        string file = Path.Combine(_directory, "file");
        await File.WriteAllTextAsync(file, "");
        using KeelsonProcess process = KeelsonProcess.Start("up", "--data-dir", file, "--api-port", "0");
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1));
        Assert.That(process.Text, Does.StartWith("did not start: ").And.Contain(file).And.Not.Contain("   at "));
    }

    [Test]
    public async Task Member_WithoutAMajority_StopsOnSigterm()
    {
        const string Self = "http://127.0.0.1:0";
        using KeelsonProcess process = KeelsonProcess.Start(
            [
                .. ServeArguments, "--name", "a", "--listen-peer-urls", Self, "--initial-advertise-peer-urls", Self,
                "--initial-cluster", $"a={Self},b=http://127.0.0.1:1,c=http://127.0.0.1:2",
            ]);
        await process.WaitForLineAsync("PreCandidate");
        process.Terminate();
        Assert.That(await process.WaitForExitAsync(), Is.Zero, process.Text);
        Assert.That(process.Text, Does.Contain("received signal before the member served"));
    }

    [Test]
    [Category("Basic")]
    public async Task Store_Started_SaysReady_AndStopsOnSigterm()
    {
        using KeelsonProcess process = KeelsonProcess.Start(ServeArguments);
        JsonElement line = JsonElement.Parse(
            await process.WaitForLineAsync("ready to serve client requests"));
        string address = line.GetProperty("addresses")[0].GetString()!;
        using var http = new HttpClient();
        string version = await http.GetStringAsync(new Uri(address + "/version"));
        process.Terminate();
        Assert.Multiple(async () =>
        {
            Assert.That(
                version, Does.Match("""^\{"etcdserver":"3\.6\.\d+","etcdcluster":"3\.6\.0","storage":"3\.6\.0"\}$"""));
            Assert.That(await process.WaitForExitAsync(), Is.Zero, process.Text);
        });
    }

    /// <summary>As a file on a full disk, or a terminal that was closed, which also sends the signal.</summary>
    [Test]
    public async Task Store_WhoseErrorsNobodyCanRead_ServesAndStopsInOrder()
    {
        using KeelsonProcess process = KeelsonProcess.StartWrapped(
            "sh", [.. WithoutErrors, .. KeelsonProcess.Program, .. ServeArguments, "--log-outputs", "stderr,stdout"]);
        await process.WaitForLineAsync("ready to serve client requests");
        process.Signal("HUP");
        Assert.That(await process.WaitForExitAsync(), Is.Zero, process.Text);
        Assert.That(process.Text, Does.Contain("hangup"));
    }

    [Test]
    public async Task Tool_WhoseErrorsNobodyCanRead_EndsWithItsCode()
    {
        using KeelsonProcess process = KeelsonProcess.StartWrapped(
            "sh", [.. WithoutErrors, .. KeelsonProcess.Program, "store", "verify", "nothing here"]);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1));
    }

    // Debian's unit for etcd has Type=notify: systemd stops a program that does not report readiness.
    [Test]
    public async Task Store_UnderSystemd_SaysReadyOnce()
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        string path = Path.Combine(_directory, "notify");
        socket.Bind(new UnixDomainSocketEndPoint(path));
        using KeelsonProcess process = KeelsonProcess.StartWrapped(
            "env", [$"NOTIFY_SOCKET={path}", .. KeelsonProcess.Program, .. ServeArguments]);
        var message = new byte[100];
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        int length = await socket.ReceiveAsync(message, timeout.Token);
        Assert.That(System.Text.Encoding.ASCII.GetString(message, 0, length), Is.EqualTo("READY=1"));
        await process.WaitForLineAsync("ready to serve client requests");
        process.Terminate();
        Assert.That(await process.WaitForExitAsync(), Is.Zero, process.Text);
        Assert.That(socket.Available, Is.Zero);
    }

    [Test]
    public async Task Store_UnderSystemdThatIsGone_ServesAllTheSame()
    {
        using KeelsonProcess process = KeelsonProcess.StartWrapped(
            "env", [$"NOTIFY_SOCKET={_directory}/nobody", .. KeelsonProcess.Program, .. ServeArguments]);
        await process.WaitForLineAsync("systemd was not told");
        process.Terminate();
        Assert.That(await process.WaitForExitAsync(), Is.Zero, process.Text);
    }

    // The status quotes the last line of a service that has failed.
    [Test]
    public async Task WrongFlag_UnderSystemd_IsNotFollowedByTheHelp()
    {
        using KeelsonProcess process = KeelsonProcess.StartWrapped(
            "env", [$"NOTIFY_SOCKET={_directory}/nobody", .. KeelsonProcess.Program, "node", "--max-pod=9"]);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(2), process.Text);
        Assert.That(process.Text.Trim().Split('\n'), Has.One.Items.And.All.Contains("--max-pod=9"));
    }

    [Test]
    public async Task Store_OnAPortInUse_ExitsOne()
    {
        using KeelsonProcess first = KeelsonProcess.Start(ServeArguments);
        JsonElement line = JsonElement.Parse(
            await first.WaitForLineAsync("ready to serve client requests"));
        string address = line.GetProperty("addresses")[0].GetString()!;
        using KeelsonProcess second = KeelsonProcess.Start(
            "store", "--data-dir", Path.Combine(_directory, "second"), "--listen-client-urls", address,
            "--advertise-client-urls", address);
        Assert.That(await second.WaitForExitAsync(), Is.EqualTo(1), second.Text);
        Assert.That(second.Text, Does.Contain("cannot start"));
    }

    [Test]
    public async Task Store_OnADirectoryInUse_ExitsOne_AndNamesIt()
    {
        using KeelsonProcess first = KeelsonProcess.Start(ServeArguments);
        await first.WaitForLineAsync("ready to serve client requests");
        using KeelsonProcess second = KeelsonProcess.Start(ServeArguments);
        Assert.That(await second.WaitForExitAsync(), Is.EqualTo(1), second.Text);
        Assert.That(second.Text, Does.Contain("cannot start").And.Contain(_directory));
    }

    [Test]
    public async Task Store_OnEtcdsFilesWithoutADatabase_ExitsOne_AndSaysWhatToDo()
    {
        Directory.CreateDirectory(Path.Combine(_directory, "member", "wal"));
        using KeelsonProcess process = KeelsonProcess.Start(ServeArguments);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1), process.Text);
        Assert.That(process.Text, Does.Contain("found no snap/db: restore a backup"));
    }

    [Test]
    [Category("Basic")]
    public async Task Snapshot_SavedAndRestored_HoldsWhatTheServerHeld()
    {
        string backup = Path.Combine(_directory, "backup.db");
        using (KeelsonProcess server = KeelsonProcess.Start(ServeArguments))
        {
            JsonElement line = JsonElement.Parse(
                await server.WaitForLineAsync("ready to serve client requests"));
            string address = line.GetProperty("addresses")[0].GetString()!;
            using KeelsonProcess save = KeelsonProcess.Start(
                "store", "snapshot", "save", backup, "--endpoint", address);
            Assert.That(await save.WaitForExitAsync(), Is.Zero, save.Text);
        }

        using KeelsonProcess status = KeelsonProcess.Start("store", "snapshot", "status", backup);
        using KeelsonProcess restore = KeelsonProcess.Start(
            "store", "snapshot", "restore", backup, "--data-dir", Path.Combine(_directory, "restored"));
        using KeelsonProcess missing = KeelsonProcess.Start("store", "snapshot", "status", backup + "x");
        Assert.Multiple(async () =>
        {
            Assert.That(await status.WaitForExitAsync(), Is.Zero, status.Text);
            Assert.That(await restore.WaitForExitAsync(), Is.Zero, restore.Text);
            Assert.That(await missing.WaitForExitAsync(), Is.EqualTo(1), missing.Text);
            Assert.That(restore.Text, Does.Contain("restored revision 1: 0 versions"));
        });
    }

    [Test]
    [Category("Basic")]
    public async Task Up_Started_TellsWhatToTry_AndStopsOnSigterm()
    {
        using KeelsonProcess process = KeelsonProcess.Start("up", "--data-dir", _directory, "--api-port", "0");
        await process.WaitForLineAsync("Ctrl+C stops it");
        process.Terminate();
        Assert.Multiple(async () =>
        {
            // Warnings about a slow disk may precede the line.
            Assert.That(process.Text, Does.Match("(?m)^ready$"));
            Assert.That(process.Text, Does.Match($"export KUBECONFIG={_directory}/admin.kubeconfig\n"));
            Assert.That(process.Text, Does.Match($"export ETCDCTL_ENDPOINTS=unix://{_directory}/store.sock\n"));
            Assert.That(await process.WaitForExitAsync(), Is.Zero, process.Text);
        });
    }

    [Test]
    public async Task Health_NeedsEveryEndpoint_AndNoAlarm()
    {
        static async Task ExpectAsync(int code, string text, params string[] arguments)
        {
            using KeelsonProcess check = KeelsonProcess.Start([.. arguments, "--command-timeout=1m"]);
            Assert.That(await check.WaitForExitAsync(), Is.EqualTo(code), check.Text);
            Assert.That(check.Text, Does.Contain(text));
        }

        using KeelsonProcess store = KeelsonProcess.Start(ServeArguments);
        using var ready = JsonDocument.Parse(await store.WaitForLineAsync("ready to serve client requests"));
        string url = ready.RootElement.GetProperty("addresses")[0].GetString()!;
        await ExpectAsync(0, $"{url} is healthy", "etcdctl", "--endpoints", url, "endpoint", "health");
        await ExpectAsync(2, "etcd's own etcdctl", "etcdctl", "put", "endpoint", "health");
        await ExpectAsync(1, "none is unhealthy", "store", "health", $"--endpoints={url},unix://{_directory}/none");

        using var http = new HttpClient();
        await PostAsync("maintenance/alarm", """{"action":"ACTIVATE","alarm":"NOSPACE","memberID":"1"}""");
        await PostAsync("auth/user/add", """{"name":"root","password":"x"}""");
        await PostAsync("auth/user/grant", """{"user":"root","role":"root"}""");
        await PostAsync("auth/enable", "{}");
        await ExpectAsync(1, "the alarm NOSPACE", "store", "health", "--endpoints", url, "--user=root:x");
        await ExpectAsync(0, "is healthy", "store", "health", "--endpoints", url);

        async Task PostAsync(string path, string json)
        {
            using var body = new StringContent(json);
            using HttpResponseMessage response = await http.PostAsync(new Uri($"{url}/v3/{path}"), body);
            response.EnsureSuccessStatusCode();
        }
    }

    [TestCase("store", "--data-dir")]
    [TestCase("up", "--api-port=0", "--data-dir")]
    [TestCase("store", "verify")]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public async Task Directory_ThatIsClosed_NamesTheUserAndTheCure(params string[] arguments)
    {
        File.SetUnixFileMode(_directory, UnixFileMode.None);
        string[] limits = Environment.IsPrivilegedProcess ? ["--bounding-set=-all", "--inh-caps=-all"] : ["--nnp"];
        using KeelsonProcess process =
            KeelsonProcess.StartWrapped("setpriv", [.. limits, .. KeelsonProcess.Program, .. arguments, _directory]);
        int code = await process.WaitForExitAsync();
        File.SetUnixFileMode(_directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Assert.That(code, Is.EqualTo(1));
        Assert.That(process.Text, Does.Match(@"runs as the user (\d+)\..*chown -R \1:.*runAsUser"));
    }

    [Test]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public async Task FilesOfEtcd_ThatAreClosed_AreNotCalledMissing()
    {
        string member = Directory.CreateDirectory($"{_directory}/member", UnixFileMode.None).FullName;
        string[] limits = Environment.IsPrivilegedProcess ? ["--bounding-set=-all", "--inh-caps=-all"] : ["--nnp"];
        using KeelsonProcess process =
            KeelsonProcess.StartWrapped("setpriv", [.. limits, .. KeelsonProcess.Program, .. ServeArguments]);
        int code = await process.WaitForExitAsync();
        File.SetUnixFileMode(member, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        Assert.That(code, Is.EqualTo(1));
        Assert.That(process.Text, Does.Contain("chown -R").And.Not.Contain("found no snap/db"));
    }

    /// <summary>Method: a user namespace gives the process an ID that /etc/passwd lacks, and keeps its files.</summary>
    [Test]
    public async Task User_WithoutAHome_ServesTls()
    {
        if ((await Subprocess.RunAsync("unshare", "--map-user=41001", "true")).ExitCode != 0)
        {
            Assert.Ignore("this system allows no user namespace");
        }

        string[] arguments = [.. ServeArguments.Select(static word => word.Replace("http:", "https:", default))];
        using KeelsonProcess process = KeelsonProcess.StartWrapped(
            "unshare",
            ["--map-user=41001", "env", "-u", "HOME", .. KeelsonProcess.Program, .. arguments, "--auto-tls"]);
        await process.WaitForLineAsync("ready to serve client requests");
    }
}
