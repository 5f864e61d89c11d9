namespace Keelson.ApiServer.Tests.Admission;

/// <summary>Goal: pods meet the level that their namespace's labels name, with upstream's messages.</summary>
public sealed class PodSecurityTests : AdmissionFixture
{
    private const string Label = "pod-security.kubernetes.io/enforce";
    private const string Spaces = "/api/v1/namespaces";

    private const string Hardened = """
        "securityContext":{"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"runAsNonRoot":true,
         "seccompProfile":{"type":"RuntimeDefault"}}
        """;

    [TestCase("baseline", "latest", "", "", "")]
    [TestCase("restricted", "latest", "", $",{Hardened}", "")]
    [TestCase("privileged", "latest", ",\"hostPID\":true", "", "")]
    [TestCase("baseline", "latest", ",\"hostPID\":true", "", "host namespaces (hostPID=true)")]
    [TestCase("baseline", "latest", "", ""","securityContext":{"privileged":true}""",
        "privileged (container \"c\" must not set securityContext.privileged=true)")]
    [TestCase("baseline", "latest", ""","securityContext":{"appArmorProfile":{"type":"Unconfined"}}""", "",
        "forbidden AppArmor profile (pod must not set AppArmor profile type to \"Unconfined\")")]
    [TestCase("baseline", "latest", "", ""","securityContext":{"seLinuxOptions":{"type":"x","user":"u"}}""",
        "seLinuxOptions (container \"c\" set forbidden securityContext.seLinuxOptions: "
        + "type \"x\"; user may not be set)")]
    [TestCase("baseline", "v1.33", "", ""","livenessProbe":{"tcpSocket":{"host":"h","port":1}}""", "")]
    [TestCase("baseline", "v1.34", "", ""","livenessProbe":{"tcpSocket":{"host":"h","port":1}}""",
        "probe or lifecycle host (container \"c\" uses probe or lifecycle host \"h\")")]
    [TestCase("baseline", "latest", ",\"hostUsers\":false", ""","securityContext":{"procMount":"Unmasked"}""", "")]
    [TestCase("baseline", "v1.34", ",\"hostUsers\":false", ""","securityContext":{"procMount":"Unmasked"}""",
        "procMount (container \"c\" must not set securityContext.procMount to \"Unmasked\")")]
    [TestCase("restricted", "v1.7", "", "",
        "runAsNonRoot != true (pod or container \"c\" must set securityContext.runAsNonRoot=true)")]
    [TestCase("restricted", "latest", ""","volumes":[{"name":"v","hostPath":{"path":"/"}}]""", $",{Hardened}",
        "restricted volume types (volume \"v\" uses restricted volume type \"hostPath\")")]
    public async Task Pod_MustMeetTheLevel(string level, string version, string pod, string container, string error)
    {
        await SendAsync("PATCH", Default, $$"""
            {"metadata":{"labels":{"{{Label}}":"{{level}}","{{Label}}-version":"{{version}}"} } }
            """);
        Reply reply = await SendAsync("POST", $"{Default}/pods", $$"""
            {"metadata":{"generateName":"p"},"spec":{"containers":[{"name":"c","image":"i"{{container}} }]{{pod}} } }
            """);
        Assert.That(
            reply.Message,
            error.Length == 0 ? Is.Empty : Does.EndWith($"violates PodSecurity \"{level}:{version}\": {error}"));
    }

    [Test]
    public async Task LowerLevel_EndsTheWarningsAtOnce()
    {
        const string Templates = $"{Spaces}/w/podtemplates";
        const string Template = $$"""{"metadata":{"generateName":"t"},"template":{ {{PodSpec}} } }""";
        await CreateAsync(Spaces, $$"""{"metadata":{"name":"w","labels":{"{{Label}}":"restricted"} } }""");
        Reply strict = await SendAsync("POST", Templates, Template);
        await SendAsync("PATCH", $"{Spaces}/w", $$"""{"metadata":{"labels":{"{{Label}}":"baseline"} } }""");
        Reply relaxed = await SendAsync("POST", Templates, Template);
        Assert.That((strict.Warnings.Length, relaxed.Code, relaxed.Warnings.Length), Is.EqualTo((1, 201, 0)));
    }

    [Test]
    public async Task HigherLevel_WarnsOfExistingPods_WhichKeepTheirImagesAndContainers()
    {
        const string Pod = $"{Spaces}/n/pods/p";
        await CreateAsync(Spaces, """{"metadata":{"name":"n"}}""");
        await CreateAsync($"{Spaces}/n/pods", """
            {"metadata":{"name":"p"},"spec":{"hostIPC":true,"containers":[{"name":"c","image":"i"}]}}
            """);
        Reply wrong = await SendAsync("PATCH", $"{Spaces}/n", $$"""{"metadata":{"labels":{"{{Label}}":"x"} } }""");
        Reply raised =
            await SendAsync("PATCH", $"{Spaces}/n", $$"""{"metadata":{"labels":{"{{Label}}":"baseline"} } }""");
        Reply labelled = await SendAsync("PATCH", Pod, """{"metadata":{"labels":{"a":"b"}}}""");
        Reply changed = await SendAsync(
            "PUT", Pod, labelled.Body.ToJsonString().Replace("\"i\"", "\"j\"", StringComparison.Ordinal));
        Reply debugged = await SendAsync("PATCH", $"{Pod}/ephemeralcontainers", """
            {"spec":{"ephemeralContainers":[{"name":"d","image":"i"}]}}
            """);
        Assert.That(raised.Warnings, Has.Length.EqualTo(2).And.Contains("\"p: host namespaces\""));
        Assert.That((wrong.Code, labelled.Code, changed.Code, debugged.Code), Is.EqualTo((422, 200, 403, 403)));
    }
}
