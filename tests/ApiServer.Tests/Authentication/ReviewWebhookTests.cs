using System.Text;
using Keelson.ApiServer.Access.Options;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Authentication.Configuration;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Authorization.Webhooks;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Tokens;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.ApiServer.Tests.Authentication;

/// <summary>Goal: answers of webhooks are remembered as long as configured, and failures let nobody in.</summary>
internal sealed class ReviewWebhookTests
{
    private const string Head = "apiVersion: apiserver.config.k8s.io/v1beta1\nkind: AuthorizationConfiguration\n";

    private static readonly AccessRequest Request = new(new UserInfo("ann", ["a"]), "get") { Path = "/x" };

    private readonly string _file = Path.GetTempFileName();
    private TestReviewer _hook = null!;
    private FakeTimeProvider _time = null!;
    private TestMetrics _metrics = null!;

    private string Authorizers => $$"""
        authorizers:
        - type: Webhook
          name: first
          webhook: {timeout: 3s, failurePolicy: Deny, subjectAccessReviewVersion: v1beta1, unauthorizedTTL: 10s,
            connectionInfo: {type: KubeConfigFile, kubeConfigFile: {{_file}} },
            matchConditionSubjectAccessReviewVersion: v1, matchConditions: [{expression: "request.user != 'bob'"}]}
        - {type: RBAC, name: rbac}
        """;

    [SetUp]
    public void Reset() => (_hook, _time, _metrics) = (new TestReviewer(), TestObjects.Clock(), new TestMetrics());

    [TearDown]
    public void DisposeMetrics() => _metrics.Dispose();

    [OneTimeTearDown]
    public void DeleteFile() => File.Delete(_file);

    [TestCase("""{"authenticated":true,"user":{"username":"ann"}}""", "ann", "", 1)]
    [TestCase("""{"authenticated":true,"user":{"username":"ann"},"audiences":["vault"]}""", null, "", 1)]
    [TestCase("""{"authenticated":true}""", null, "", 1)]
    [TestCase("""{"user":{"username":"ann"}}""", null, "", 1)]
    [TestCase("""{"error":"treasure is unknown"}""", null, "... is unknown", 2)]
    [TestCase("""{"authenticated":"true"}""", null, "the webhook's response is not a TokenReview", 2)]
    [TestCase("403", null, "the server responded with the status code 403 but did not return more information", 2)]
    public async Task Token_ThatIsShownTwice_IsReviewedAgainOnlyAfterAnError(
        string status, string? user, string error, int calls)
    {
        _hook.Response = _ => status;
        var minute = TimeSpan.FromMinutes(1);
        var webhook = new TokenWebhook(
            new() { TokenWebhook = new("", "v1", minute, minute), ReadKubeconfig = _hook.Connect },
            _time,
            NullLogger.Instance);
        await webhook.FindAsync("treasure", [ServiceAccountOptions.DefaultIssuer], CancellationToken.None);
        TokenResult? result =
            await webhook.FindAsync("treasure", [ServiceAccountOptions.DefaultIssuer], CancellationToken.None);
        Assert.That((result!.User?.Name, result.Error, _hook.Reviews.Count), Is.EqualTo((user, error, calls)));
        Assert.That((await webhook.FindAsync("treasure", ["other"], CancellationToken.None))!.User, Is.Null);
    }

    [TestCase("""{"allowed":true}""", "", "", 299, 1)]
    [TestCase("""{"allowed":true}""", "", "", 300, 2)]
    [TestCase("""{"denied":true}""", "", "", 9, 1)]
    [TestCase("{}", "", "", 10, 2)]
    [TestCase("""{"allowed":true}""", "3s,", "3s, cacheAuthorizedRequests: false,", 0, 2)]
    [TestCase("{}", "3s,", "3s, cacheUnauthorizedRequests: false,", 0, 2)]
    [TestCase("503", "", "", 0, 2)]
    [TestCase("{}", "'bob'", "'ann'", 10, 0)]
    public async Task Decision_IsRememberedForItsTime(string status, string old, string changed, int seconds, int calls)
    {
        _hook.Response = _ => status;
        WebhookAuthorizer webhook = Create(old, changed).Steps[0].Hook!;
        await webhook.DecideAsync(Request, CancellationToken.None);
        _time.Advance(TimeSpan.FromSeconds(seconds));
        await webhook.DecideAsync(Request, CancellationToken.None);
        Assert.That(_hook.Reviews, Has.Count.EqualTo(calls));
    }

    [TestCase(null, "3s", "10ms", true, "Post \"https://hook.invalid/review\": context deadline exceeded")]
    [TestCase("404", "Deny", "NoOpinion", false, "could not find")]
    [TestCase("""{"allowed":true,"denied":true}""", "Deny", "NoOpinion", true, "both allow and deny")]
    [TestCase("""{"allowed":true}""", "request.user", "request.resourceAttributes.verb", true, "no such key")]
    public async Task Failure_AllowsNothing(string? status, string old, string changed, bool isDenied, string error)
    {
        _hook.Response = _ => status;
        AccessDecision decision = await Create(old, changed).Steps[0].Hook!.DecideAsync(Request, default);
        Assert.That((decision.IsAllowed, decision.IsDenied), Is.EqualTo((false, isDenied)));
        Assert.That(decision.Error, Does.Contain(error));
    }

    [Test]
    public async Task Review_ThatMeetsAFailure_IsSentAgainInItsVersion()
    {
        _hook.Response = _ => _hook.Reviews.Count == 1 ? "500" : """{"allowed":true}""";
        Assert.That((await Create("3s", "30s").Steps[0].Hook!.DecideAsync(Request, default)).IsAllowed, Is.True);
        Assert.That((string?)_hook.Reviews.Last()["apiVersion"], Is.EqualTo("authorization.k8s.io/v1beta1"));
        Assert.That(
            _hook.Reviews.Last()["spec"]!.AsObject().Select(static pair => pair.Key),
            Is.EquivalentTo(["nonResourceAttributes", "user", "group"]));
        Assert.That(
            FindMetric("webhook_evaluations_total"),
            Is.EqualTo(["{name=first,result=success} 1", "{name=first,result=error} 1"]));
    }

    [Test]
    public async Task Cache_SharesQuestionsAndKeepsAYesAmongManyRefusals()
    {
        int asked = 0;
        var yes = new TaskCompletionSource<bool>();
        var cache = new ReviewCache<bool>(_time, static response => (response, TimeSpan.FromHours(1)));
        Task<bool> AskAsync(string request, CancellationToken cancellation = default) => cache.GetAsync(
            Encoding.UTF8.GetBytes(request),
            _ => ++asked > 0 && request == "good" ? yes.Task : Task.FromResult(false),
            cancellation).AsTask();

        Task<bool> impatient = AskAsync("good", new CancellationToken(canceled: true));
        Task<bool> patient = AskAsync("good");
        yes.SetResult(true);
        Assert.That((await patient, impatient.IsCanceled, asked), Is.EqualTo((true, true, 1)));
        for (int index = 0; index <= ReviewCache<bool>.ResponsesMax; index++)
        {
            await AskAsync($"{index}");
        }

        asked = 0;
        Assert.That((await AskAsync("good"), asked), Is.EqualTo((true, 0)));
        Assert.That((await AskAsync("0"), asked), Is.EqualTo((false, 1)));
    }

    [TestCase("Deny", "NoOpinion", false)]
    [TestCase("Deny", "Allow", true)]
    [TestCase("type: RBAC", "type: AlwaysAllow", true)]
    public async Task File_ThatChanges_CountsIfOnlyWebhooksDiffer(string old, string changed, bool stays)
    {
        AuthorizerChain chain = Create("", "");
        IReadOnlyList<AuthorizerStep> before = chain.Steps;
        Write(old, changed);
        await chain.PollAsync();
        Assert.That(ReferenceEquals(chain.Steps, before), Is.EqualTo(stays));
    }

    [TestCase("{}", "30s, failurePolicy: NoOpinion", "success} 1", false)]
    [TestCase("404", "30s, failurePolicy: Deny", "error} 2", false)]
    [TestCase("""{"allowed":7}""", "30s, failurePolicy: NoOpinion", "error} 2", true)]
    [TestCase(null, "10ms, failurePolicy: NoOpinion", "timeout} 2", true)]
    public async Task Metrics_OfTwoDecisions_CountTheCalls(string? status, string policy, string result, bool isOpen)
    {
        _hook.Response = _ => status;
        WebhookAuthorizer webhook = Create("3s, failurePolicy: Deny", policy).Steps[0].Hook!;
        await webhook.DecideAsync(Request, default);
        await webhook.DecideAsync(Request, default);
        string[] calls = [$"{{name=first,result={result}"];
        Assert.That(FindMetric("webhook_evaluations_total"), Is.EqualTo(calls));
        Assert.That(FindMetric("webhook_duration_seconds_count"), Is.EqualTo(calls));
        Assert.That(FindMetric("webhook_evaluations_fail_open_total"), Is.EqualTo(isOpen ? calls : []));
    }

    [TestCase("", "", 0, 0)]
    [TestCase("'bob'", "'ann'", 1, 0)]
    [TestCase("request.user", "request.resourceAttributes.verb", 0, 1)]
    public async Task Metrics_OfConditions_CountExclusionsAndErrors(string old, string changed, int skips, int errors)
    {
        await Create(old, changed).Steps[0].Hook!.DecideAsync(Request, default);
        string[] once = ["{name=first,type=Webhook} 1"];
        Assert.That(FindMetric("match_condition_evaluation_seconds_count"), Is.EqualTo(once));
        Assert.That(FindMetric("match_condition_exclusions_total"), Is.EqualTo(once[..skips]));
        Assert.That(FindMetric("match_condition_evaluation_errors_total"), Is.EqualTo(once[..errors]));
    }

    [Test]
    public async Task Metrics_OfReloads_CountEachChangeOnce_AndNameTheFileInEffect()
    {
        AuthorizerChain chain = Create("", "");
        List<string> hashes = [];
        foreach (string policy in (string[])["NoOpinion", "NoOpinion", "Allow", "Allow ", "Allow "])
        {
            Write("Deny", policy);
            hashes.Add(TestMetrics.HashOf(await File.ReadAllTextAsync(_file)));
            await chain.PollAsync();
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        string server = $"apiserver_id_hash={HashLabels.Server.Value}";
        Assert.That(FindMetric("config_controller_"), Is.EquivalentTo([
            $"automatic_reloads_total{{{server},status=success}} 1",
            $"automatic_reloads_total{{{server},status=failure}} 2",
            $"automatic_reload_last_timestamp_seconds{{{server},status=success}} 1767225600",
            $"automatic_reload_last_timestamp_seconds{{{server},status=failure}} 1767225603",
            $"last_config_info{{{server},hash={hashes[0]}}} 1",
        ]));
    }

    [Test]
    public void Metrics_OfEverNewNames_AreLimited()
    {
        var series = new NamedSeries<string>(static name => name);
        int made = Enumerable.Range(0, 1000).Count(index => series.Find($"{index}") is not null);
        Assert.That((made, series.Find("0")), Is.EqualTo((NamedSeries<string>.NamesMax, "0")));
    }

    [TestCase("timeout: 3s,", "", "authorizers[0].webhook.timeout: Required value")]
    [TestCase("3s", "31s", "must be > 0s and <= 30s")]
    [TestCase("10s", "-1s", "unauthorizedTTL: Invalid value")]
    [TestCase("type: RBAC", "type: ABAC", "Unsupported value: \"ABAC\"")]
    [TestCase("name: rbac", "name: first", "authorizers[1].name: Duplicate value")]
    [TestCase("type: RBAC", "type: Webhook", "required when type=Webhook")]
    [TestCase("File: /", "File: ", "must be an absolute path")]
    [TestCase("matchConditionSubjectAccessReviewVersion: v1,", "", "ReviewVersion: Required value")]
    [TestCase(" != 'bob'", "", "must evaluate to bool but got string")]
    public void File_WithAMistake_IsRefused(string good, string bad, string expected) =>
        Assert.That(() => Create(good, bad), Throws.TypeOf<FormatException>().With.Message.Contain(expected));

    [TestCase("RBAC,Webhook")]
    [TestCase("RBAC,RBAC")]
    [TestCase("rbac")]
    public void Modes_WithAMistake_AreRefused(string modes) => Assert.That(
        () => AuthorizerChain.Create(
            new() { AuthorizationModes = modes.Split(',') }, _metrics.Meter, _time, NullLogger.Instance),
        Throws.TypeOf<FormatException>());

    private string[] FindMetric(string name) => _metrics.Find($"apiserver_authorization_{name}");

    private void Write(string old, string changed) => File.WriteAllText(
        _file, Head + (old.Length == 0 ? Authorizers : Authorizers.Replace(old, changed, StringComparison.Ordinal)));

    private AuthorizerChain Create(string old, string changed)
    {
        Write(old, changed);
        var options = new AccessOptions { AuthorizationFile = _file, ReadKubeconfig = _hook.Connect };
        return AuthorizerChain.Create(options, _metrics.Meter, _time, NullLogger.Instance)!;
    }
}
