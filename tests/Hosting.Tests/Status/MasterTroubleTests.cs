using System.Text;
using Keelson.Etcd;
using Keelson.Hosting.Local;
using Keelson.Machines.Cloud;
using Keelson.Objects.ApiregistrationV1;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: what fails in a running master reaches <c>keelson status</c>, until it is corrected.</summary>
[Category("Long")]
internal sealed class MasterTroubleTests : HostFixture
{
    private const string Authentication =
        """{"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthenticationConfiguration", "jwt": []}""";

    private const string Cloud = """{"machines": {}}""";

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(5);

    private string Topics => string.Join(
        ' ',
        Troubles.ReadAll(Root).Select(static each => each.Topic).Distinct().Order(StringComparer.OrdinalIgnoreCase));

    [Test]
    public async Task Failures_AreShown_UntilTheyAreCorrected()
    {
        (string access, string cloud) = (Path.Combine(Root, "access.json"), Path.Combine(Root, "cloud.json"));
        await File.WriteAllTextAsync(access, Authentication);
        await File.WriteAllTextAsync(cloud, Cloud);
        await using ControlPlaneHost host = await StartAsync(Options with
        {
            Cloud = new LocalCloudSource(cloud),
            ConfigureApiServer = api => api with { Access = new() { AuthenticationFile = access } },
        });
        Assert.That(Topics, Is.Empty);

        await File.WriteAllTextAsync(access, "{");
        await File.WriteAllTextAsync(cloud, "{");
        byte[] role = "/registry/clusterroles/damaged"u8.ToArray();
        await host.KeyValues.PutAsync(new PutCommand(role, """{"rules": 7}"""u8.ToArray()), default);
        APIService absent = await host.Admin.CreateAsync(new APIService
        {
            Metadata = { Name = "v1.example.com" },
            Spec =
            {
                Group = "example.com",
                Version = "v1",
                GroupPriorityMinimum = 1,
                VersionPriority = 1,
                Service = new() { Namespace = "default", Name = "absent", Port = 443 },
            },
        });
        await AdvanceUntilAsync(Step, () => Topics == "access APIs cloud objects");

        await File.WriteAllTextAsync(access, Authentication);
        await File.WriteAllTextAsync(cloud, Cloud);
        await host.KeyValues.DeleteRangeAsync(new DeleteRangeCommand(KeyBounds.Single(role)), default);
        await host.Admin.DeleteAsync(absent);
        await AdvanceUntilAsync(Step, () => Topics.Length == 0);
    }

    [Test]
    public async Task Master_Ends_WhenItsClusterBecomesNewer()
    {
        await using ControlPlaneHost host =
            await StartAsync(Options with { HasControllers = false, HasScheduler = false });
        Assert.That(host.Ended.IsCompleted, Is.False);

        byte[] version = Encoding.UTF8.GetBytes($"1.{Objects.KubernetesVersion.Newest.Minor + 1}");
        await host.KeyValues.PutAsync(new PutCommand("/registry/clusterversion"u8.ToArray(), version), default);

        await AdvanceUntilAsync(Step, () => host.Ended.IsCompleted);
    }
}
