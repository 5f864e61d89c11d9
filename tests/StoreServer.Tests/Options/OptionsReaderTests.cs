using Keelson.EtcdServer.Flags;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Tests.Options;

/// <summary>
/// Goal: command lines, environments and files for etcd have the same meaning here, and their errors have the same
/// texts, perhaps with a hint behind. The expected texts come from etcd 3.5.16 with the same arguments.
/// </summary>
internal sealed class OptionsReaderTests
{
    private static readonly Dictionary<string, string> NoEnvironment = [];

    [TestCase("--name a", "a")]
    [TestCase("-name a", "a")]
    [TestCase("--name=a", "a")]
    [TestCase("-name=a=b", "a=b")]
    [TestCase("--name a --name b", "b")]
    public void Flag_InEveryForm_IsRead(string line, string name) =>
        Assert.That(Serve(line).Options.Name, Is.EqualTo(name));

    [TestCase("--data-dir d", "d")]
    [TestCase("--name n", "n.etcd")]
    [TestCase("", "default.etcd")]
    public void DataDirectory_Unset_FollowsTheName(string line, string directory) =>
        Assert.That(Serve(line).Options.EffectiveDataDirectory, Is.EqualTo(directory));

    [TestCase("--nosuch", "flag provided but not defined: -nosuch", true)]
    [TestCase("--nosuch=1", "flag provided but not defined: -nosuch", true)]
    [TestCase("--heartbeat-interval abc", "invalid value \"abc\" for flag -heartbeat-interval: parse error", true)]
    [TestCase("--heartbeat-interval -1", "invalid value \"-1\" for flag -heartbeat-interval: parse error", true)]
    [TestCase("--heartbeat-interval +100", "invalid value \"+100\" for flag -heartbeat-interval: parse error", true)]
    [TestCase("--heartbeat-interval 08", "invalid value \"08\" for flag -heartbeat-interval: parse error", true)]
    [TestCase("--heartbeat-interval 100_", "invalid value \"100_\" for flag -heartbeat-interval: parse error", true)]
    [TestCase("--heartbeat-interval 1__0", "invalid value \"1__0\" for flag -heartbeat-interval: parse error", true)]
    [TestCase("--heartbeat-interval 0x", "invalid value \"0x\" for flag -heartbeat-interval: parse error", true)]
    [TestCase(
        "--quota-backend-bytes 9223372036854775808",
        "invalid value \"9223372036854775808\" for flag -quota-backend-bytes: value out of range",
        true)]
    [TestCase("--data-dir", "flag needs an argument: -data-dir", true)]
    [TestCase("--pre-vote=maybe", "invalid boolean value \"maybe\" for -pre-vote: parse error", true)]
    [TestCase("---x", "bad flag syntax: ---x", true)]
    [TestCase("--=x", "bad flag syntax: --=x", true)]
    [TestCase("foo", "'foo' is not a valid flag", false)]
    [TestCase("--pre-vote false", "'false' is not a valid flag", false)]
    [TestCase("-- foo", "'foo' is not a valid flag", false)]
    [TestCase("--corrupt-check-time 20", "invalid value \"20\" for flag -corrupt-check-time: parse error", true)]
    public void CommandLine_WithFault_IsRefusedWithGosMessage(string line, string error, bool showsUsage)
    {
        OptionsReading.Refuse refuse = Refuse(line);
        Assert.Multiple(() =>
        {
            Assert.That(refuse.Faults.Single(), Does.StartWith(error));
            Assert.That(refuse.ShowUsage, Is.EqualTo(showsUsage));
        });
    }

    [TestCase("--data-dri d", "-data-dri: did you mean --data-dir?")]
    [TestCase("--quota-backend-bytes 8GB", "parse error: expected a number")]
    [TestCase("--heartbeat-interval -1", "parse error: expected a whole number without a sign")]
    [TestCase("--corrupt-check-time 20", "parse error: expected a time with its unit, such as 5m or 1h30m")]
    [TestCase("--pre-vote=maybe", "parse error: expected true or false")]
    [TestCase("--log-level loud", ": expected debug, info, warn, error, panic or fatal")]
    [TestCase("--auto-compaction-retention 1x", "for mode periodic: expected hours, or a time such as 30m")]
    public void CommandLine_WithFault_SaysWhatWouldBeRight(string line, string hint) =>
        Assert.That(Refuse(line).Faults.Single(), Does.EndWith(hint));

    [TestCase("--help")]
    [TestCase("-h")]
    [TestCase("--name a -help --nosuch")]
    public void Help_Anywhere_ShowsHelp(string line) =>
        Assert.That(Read(line, NoEnvironment), Is.InstanceOf<OptionsReading.ShowHelp>());

    [TestCase("--version")]
    [TestCase("--version=true")]
    public void Version_ShowsVersion(string line) =>
        Assert.That(Read(line, NoEnvironment), Is.InstanceOf<OptionsReading.ShowVersion>());

    [TestCase("http://1.2.3.4:2379/", "http://1.2.3.4:2379")]
    [TestCase("http://[::1]:2379", "http://[::1]:2379")]
    [TestCase("unix:///run/k.sock", "unix:///run/k.sock")]
    [TestCase("http://localhost:0", "http://localhost:0")]
    public void ListenUrl_Valid_IsKept(string url, string expected) =>
        Assert.That(
            Serve($"--listen-client-urls {url} --advertise-client-urls {url}").Options.ListenClientUrls[0].ToString(),
            Is.EqualTo(expected));

    [TestCase("1.2.3.4:2379", "URL scheme must be http, https, unix, or unixs: 1.2.3.4:2379")]
    [TestCase("ftp://a:1", "URL scheme must be http, https, unix, or unixs: ftp://a:1")]
    [TestCase("http://a", "URL address does not have the form \"host:port\": http://a")]
    [TestCase("http://:1", "URL address does not have the form \"host:port\": http://:1")]
    [TestCase("http://a:99999", "URL address does not have the form \"host:port\": http://a:99999")]
    [TestCase("http://::1:5", "URL address does not have the form \"host:port\": http://::1:5")]
    [TestCase("http://1.2.3.4:1/x", "URL must not contain a path: http://1.2.3.4:1/x")]
    public void ListenUrl_Invalid_IsRefused(string url, string error) =>
        Assert.That(Refuse($"--listen-client-urls {url}").Faults[0], Does.EndWith(error));

    [TestCase("--listen-client-urls http://0.0.0.0:2379", "--advertise-client-urls is required when --listen-client")]
    [TestCase("--listen-metrics-urls http://example.com:1", "expected IP in URL for binding (http://example.com:1)")]
    [TestCase("--proxy on", "--proxy cannot be set")]
    [TestCase("--discovery x", "--discovery cannot be set")]
    [TestCase("--discovery-token x", "both --discovery-token and --discovery-endpoints must be set")]
    [TestCase(
        "--discovery-srv x --discovery-token x --discovery-endpoints x",
        "multiple discovery or bootstrap flags are set.")]
    [TestCase("--feature-gates Nosuch=true", "unrecognized feature gate: Nosuch")]
    [TestCase("--feature-gates InitialCorruptCheck", "missing bool value for InitialCorruptCheck")]
    [TestCase("--feature-gates CompactHashCheck=maybe", "invalid value of CompactHashCheck=maybe, err: strconv.Parse")]
    [TestCase("--compact-hash-check-time 0s", "--compact-hash-check-time must be >0 (set to 0s)")]
    [TestCase("--heartbeat-interval 0", "--heartbeat-interval must be >0 (set to 0ms)")]
    [TestCase("--heartbeat-interval 250", "--election-timeout[1000ms] should be at least as 5 times as")]
    [TestCase("--election-timeout 60000", "--election-timeout[60000ms] is too long, and should be set less")]
    [TestCase("--log-level loud", "unrecognized level: \"loud\"")]
    [TestCase("--metrics all", "--metrics must be basic or extensive")]
    [TestCase("--log-outputs default,x.log", "multi logoutput for \"default\" is not supported yet")]
    [TestCase("--experimental-enable-v2v3 /v2", "--enable-v2v3 cannot be set: v2 keys have a tree of their own")]
    [TestCase("--log-format xml", "unknown log format: xml, supported values json, console")]
    [TestCase("--enable-log-rotation", "--log-outputs requires a single file path when --log-rotate-config-json")]
    [TestCase("--enable-log-rotation --log-outputs a,b", "--log-outputs requires a single file path when")]
    [TestCase(
        "--enable-log-rotation --log-outputs a --log-rotation-config-json {",
        "improperly formatted log rotation config")]
    [TestCase(
        "--enable-log-rotation --log-outputs a --log-rotation-config-json {\"maxsize\":true}",
        "invalid log rotation config")]
    [TestCase("--max-request-bytes 0", "--max-request-bytes must be from 1")]
    [TestCase("--max-txn-ops 0", "--max-txn-ops must be from 1")]
    [TestCase("--initial-cluster-state old", "unexpected clusterState \"old\"")]
    [TestCase("--initial-cluster a=http://localhost:2380,b=http://1.1.1.1:2380", "couldn't find local name")]
    [TestCase("--initial-cluster b=http://localhost:2380", "couldn't find local name \"default\"")]
    [TestCase("--initial-cluster default=http://1.1.1.1:2380", "must include the URLs of --initial-advertise")]
    [TestCase("--initial-cluster nonsense", "incorrect format")]
    [TestCase("--initial-cluster a=x", "URL scheme must be")]
    [TestCase("--name=", "--name must not be empty")]
    [TestCase("--watch-progress-notify-interval 10ms", "must be at least 100ms")]
    [TestCase("--auto-compaction-mode sometimes", "--auto-compaction-mode")]
    [TestCase("--auto-compaction-retention often", "--auto-compaction-retention")]
    [TestCase("--config-file missing.yml", "cannot read the configuration file")]
    [TestCase(
        "--max-learners 1 --experimental-max-learners 2",
        "both --experimental-max-learners and --max-learners flags are set. Use only --max-learners")]
    [TestCase(
        "--experimental-compact-hash-check-enabled --compact-hash-check-enabled",
        "both --experimental-compact-hash-check-enabled and --compact-hash-check-enabled flags are set")]
    public void Options_Invalid_AreRefused(string line, string error) =>
        Assert.That(Refuse(line).Faults, Has.Some.Contains(error));

    [Test]
    public void Faults_Several_AreReportedAtOnce() =>
        Assert.That(
            Refuse("--cert-file a --heartbeat-interval 0 --log-level loud --max-txn-ops 0").Faults,
            Has.Count.EqualTo(4));

    [Test]
    public void Variable_TogetherWithItsExperimentalName_IsRefused()
    {
        var environment = new Dictionary<string, string>
        {
            ["ETCD_MAX_LEARNERS"] = "1",
            ["ETCD_EXPERIMENTAL_MAX_LEARNERS"] = "1",
        };
        Assert.That(
            ((OptionsReading.Refuse)Read("", environment)).Faults, Has.One.Contains("Use only --max-learners"));
    }

    [TestCase("--experimental-initial-corrupt-check=true", true, false)]
    [TestCase("--feature-gates InitialCorruptCheck=true,CompactHashCheck=t", true, true)]
    [TestCase("--feature-gates InitialCorruptCheck=false,LeaseCheckpoint=true", false, false)]
    [TestCase("--compact-hash-check-enabled", false, true)]
    public void Checks_OfTheHistory_AreSwitchedInTwoWays(string line, bool atStart, bool ofCompactions)
    {
        OptionsReading.Serve serve = Serve(line);
        Assert.That(
            (serve.Options.ChecksHistoryAtStart, serve.Options.ChecksCompactedHistory),
            Is.EqualTo((atStart, ofCompactions)));
        Assert.That(serve.Warnings, Is.Empty);
    }

    [TestCase("", null)]
    [TestCase("--set-member-localaddr", "10.0.0.1")]
    [TestCase("--feature-gates SetMemberLocalAddr=true", "10.0.0.1")]
    public void LocalPeerAddress_IsTheFirstThatOthersCanUse(string flags, string? address) =>
        Assert.That(
            Serve($"--initial-advertise-peer-urls http://127.0.0.1:1,http://a:1,http://10.0.0.1:1,http://10.0.0.2:1 "
                + $"--initial-cluster default=http://127.0.0.1:1,default=http://a:1,default=http://10.0.0.1:1,"
                + $"default=http://10.0.0.2:1 {flags}").Options.LocalPeerAddress?.ToString(),
            Is.EqualTo(address));

    [TestCase("--snapshot-count 500", "--snapshot-count has no effect")]
    [TestCase("--memory-mlock", "--memory-mlock has no effect")]
    public void Flag_WithoutEffectHere_IsAWarning(string line, string warning) =>
        Assert.That(Serve(line).Warnings, Has.One.StartsWith(warning));

    [TestCase(8L << 30, 0)]
    [TestCase((8L << 30) + 1, 1)]
    public void Quota_AboveWhatEtcdRecommends_IsAWarning(long bytes, int warnings) =>
        Assert.That(Serve($"--quota-backend-bytes {bytes}").Warnings, Has.Count.EqualTo(warnings));

    [TestCase("--snapshot-count 10000")]
    [TestCase("--pre-vote")]
    [TestCase("--pre-vote=t")]
    [TestCase("--auth-token simple")]
    [TestCase("--enable-v2=false")]
    [TestCase("--cert-file=")]
    [TestCase("--grpc-keepalive-min-time 5000ms")]
    public void Flag_WithItsDefault_GivesNoWarning(string line) => Assert.That(Serve(line).Warnings, Is.Empty);

    [Test]
    public void ExperimentalName_OfAFlagThatLostThePrefix_IsTheSameFlag() =>
        Assert.That(
            Serve("--experimental-watch-progress-notify-interval 5s").Options.WatchProgressNotifyInterval,
            Is.EqualTo(TimeSpan.FromSeconds(5)));

    [Test]
    public void EveryFlag_WithItsDefault_IsAcceptedAndChangesNothing()
    {
        foreach (Flag flag in FlagTable.All.Where(flag => flag.Default is not ("" or "${name}.etcd")))
        {
            OptionsReading.Serve serve = Serve(
                $"--{flag.Name}={flag.Default} --advertise-client-urls http://localhost:2379");
            Assert.That(serve.Options, Is.EqualTo(Defaults(serve.Options)).Using(ByText), flag.Name);
        }
    }

    // The expected value is the one that etcd 3.5.16 logs in "starting an etcd server" for the same text.
    [TestCase("0x64", 100)]
    [TestCase("0X_64", 100)]
    [TestCase("0144", 100)]
    [TestCase("0_144", 100)]
    [TestCase("0o144", 100)]
    [TestCase("0b1100100", 100)]
    [TestCase("1_00", 100)]
    [TestCase("010", 8)]
    public void Number_OfAFlagOrVariable_IsReadInGosForms(string text, long expected)
    {
        var environment = new Dictionary<string, string> { ["ETCD_HEARTBEAT_INTERVAL"] = text };
        Assert.Multiple(() =>
        {
            Assert.That(Serve($"--heartbeat-interval {text}").Options.HeartbeatMilliseconds, Is.EqualTo(expected));
            Assert.That(AsServe(Read("", environment)).Options.HeartbeatMilliseconds, Is.EqualTo(expected));
            Assert.That(Serve($"--quota-backend-bytes=-{text}").Options.QuotaBackendBytes, Is.EqualTo(-expected));
        });
    }

    [Test]
    public void EveryFlag_IsReadFromTheEnvironment()
    {
        foreach (Flag flag in FlagTable.All.Where(flag => flag.Kind is FlagKind.Unsigned or FlagKind.Signed))
        {
            OptionsReading.Refuse refuse = AsRefuse(Read("", new() { [flag.EnvironmentName] = "x" }));
            string error = $"invalid value \"x\" for {flag.EnvironmentName}: parse error";
            Assert.That(refuse.Faults, Has.One.StartsWith(error));
        }
    }

    [Test]
    public void Environment_BehindAFlag_IsShadowed()
    {
        OptionsReading.Serve serve = AsServe(Read("--name flag", new() { ["ETCD_NAME"] = "environment" }));
        Assert.Multiple(() =>
        {
            Assert.That(serve.Options.Name, Is.EqualTo("flag"));
            Assert.That(serve.Warnings, Has.One.Contains("ETCD_NAME is ignored"));
        });
    }

    [Test]
    public void Environment_Unknown_IsAWarning() =>
        Assert.That(
            AsServe(Read("", new() { ["ETCD_NOSUCH"] = "1", ["PATH"] = "/" })).Warnings,
            Is.EqualTo(new[] { "unrecognized environment variable ETCD_NOSUCH" }));

    [TestCase("ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL")]
    [TestCase("ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL")]
    public void Environment_BothNamesOfAFlag_Work(string name) =>
        Assert.That(
            AsServe(Read("", new() { [name] = "7s" })).Options.WatchProgressNotifyInterval,
            Is.EqualTo(TimeSpan.FromSeconds(7)));

    [Test]
    public void HelpText_NamesEveryFlag()
    {
        string help = HelpText.Full();
        foreach (Flag flag in FlagTable.All)
        {
            Assert.That(help, Does.Contain($"  --{flag.Name} '"));
        }
    }

    [TestCase("0", 2147483648L)]
    [TestCase("-1", 0L)]
    [TestCase("5000", 5000L)]
    public void Quota_ZeroAndNegative_HaveEtcdsMeaning(string text, long bytes) =>
        Assert.That(Serve($"--quota-backend-bytes={text}").Options.EffectiveQuotaBytes, Is.EqualTo(bytes));

    // etcd 3.5, server.go: minTTL is 3 × election ticks / 2 × heartbeat, rounded up to seconds.
    [TestCase("1000", 2L)]
    [TestCase("2000", 3L)]
    [TestCase("500", 1L)]
    [TestCase("1340", 2L)]
    [TestCase("1400", 3L)]
    public void LeaseSecondsMin_FollowsTheElectionTimeout(string election, long seconds) =>
        Assert.That(Serve($"--election-timeout={election}").Options.LeaseSecondsMin, Is.EqualTo(seconds));

    // etcd 3.5, config.go: ReqTimeout is 5 s, and twice the election ticks × heartbeat. An etcd 3.5.16 with a blocked
    // disk answered after 7.0 s, 9.0 s and, with 1050, again 7.0 s.
    [TestCase("1000", "100", 7_000L)]
    [TestCase("2000", "100", 9_000L)]
    [TestCase("1050", "100", 7_000L)]
    [TestCase("1999", "300", 8_600L)]
    public void RequestTimeout_FollowsTheElectionTimeoutInHeartbeats(
        string election, string heartbeat, long milliseconds) => Assert.That(
            Serve($"--election-timeout={election} --heartbeat-interval={heartbeat}")
                .Options.RequestTimeoutMilliseconds,
            Is.EqualTo(milliseconds));

    private static readonly Comparison<StoreServerOptions> ByText =
        static (left, right) => string.CompareOrdinal(Text(left), Text(right));

    private static StoreServerOptions Defaults(StoreServerOptions like) =>
        new() { LogOutputs = like.LogOutputs, Cors = like.Cors, HostWhitelist = like.HostWhitelist };

    private static string Text(StoreServerOptions options) =>
        string.Join(
            '\n',
            typeof(StoreServerOptions).GetProperties().Select(property =>
                property.GetValue(options) is IEnumerable<object> list
                    ? string.Join(',', list)
                    : property.GetValue(options)?.ToString()));

    private static OptionsReading.Serve Serve(string line) => AsServe(Read(line, NoEnvironment));

    private static OptionsReading.Refuse Refuse(string line) => AsRefuse(Read(line, NoEnvironment));

    private static OptionsReading.Serve AsServe(OptionsReading reading)
    {
        if (reading is OptionsReading.Refuse refuse)
        {
            Assert.Fail(string.Join('\n', refuse.Faults));
        }

        return (OptionsReading.Serve)reading;
    }

    private static OptionsReading.Refuse AsRefuse(OptionsReading reading)
    {
        Assert.That(reading, Is.InstanceOf<OptionsReading.Refuse>());
        return (OptionsReading.Refuse)reading;
    }

    private static OptionsReading Read(string line, Dictionary<string, string> environment) =>
        OptionsReader.Read(
            line.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            environment,
            static path => throw new FileNotFoundException($"no file {path}"));
}
