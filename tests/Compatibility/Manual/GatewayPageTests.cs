using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>
/// Goal: with one flag and the command that the status names, the real Traefik serves a Gateway on ports 80 and 443,
/// and an Ingress all the time.
/// </summary>
internal sealed class GatewayPageTests : PageFixture
{
    private const string Page = "docs/kubernetes/exposing.md";
    private const string Heading = "Gateway API";

    /// <summary>It spells out the defaults, which the stand-ins lack.</summary>
    private const string Objects = """
        apiVersion: gateway.networking.k8s.io/v1
        kind: Gateway
        metadata: {name: main}
        spec:
          gatewayClassName: traefik
          listeners:
          - {name: http, protocol: HTTP, port: 80}
          - {name: https, protocol: HTTPS, port: 443, tls: {certificateRefs: [{group: "", kind: Secret, name: site}]}}
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: site}
        spec:
          parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: main}]
          hostnames: [route.test]
          rules:
          - matches: [{path: {type: PathPrefix, value: /}}]
            backendRefs: [{group: "", kind: Service, name: site, port: 80, weight: 1}]
        """;

    [Test]
    [Follows(Page, Heading)]
    public void Gateway_IsServed_OnceItsDefinitionsAreInstalled()
    {
        string[] commands = [.. ManualPage.Read(Page).Section(Heading).Commands];
        PageMachine machine = BootForSetup();
        TutorialImages.WriteNginx(machine.PathOf("nginx.tar"));
        TutorialImages.WriteTraefik(machine.PathOf("traefik.tar"), PeerPrograms.FromCondaForge("traefik"));
        machine.Write("objects.yaml", Objects);
        machine.Write(
            "definitions.yaml",
            Environment.GetEnvironmentVariable("KEELSON_GATEWAY_API") is { } real
                ? File.ReadAllText(real)
                : GatewayStandIns.Write());
        machine.Run(
            "mv *.tar /var/lib/keelson/images",
            commands[0],
            "kubectl create deployment site --image nginx:1.28; kubectl expose deployment site --port 80",
            "kubectl create ingress site --rule 'ingress.test/*=site:80'",
            "openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=route.test",
            "kubectl create secret tls site --key key --cert cert");
        machine.Await(Fetch("http", "ingress.test"));
        Assert.That(
            machine.Try("keelson status").Output, Does.Contain("are not installed").And.Contain(commands[1]));

        machine.Replacements[commands[1].Split(' ')[^1]] = "definitions.yaml";
        machine.Run(commands[1]);
        machine.Await("kubectl apply -f objects.yaml");
        machine.Await($"{Fetch("http", "ingress.test")} || exit 1; {Fetch("http", "route.test")}");

        machine.Run(Fetch("https --cacert cert", "route.test"), Fetch("https --insecure", "ingress.test"));
        machine.Run("kubectl wait gateway/main --for condition=Programmed");
        Assert.That(
            machine.Run("kubectl get gateway main -o jsonpath={.status.addresses[0].value}"),
            Is.Not.Empty.And.EqualTo(
                machine.Run("kubectl get ingress site -o jsonpath={.status.loadBalancer.ingress[0].ip}")));
        Assert.That(machine.Run("keelson status"), Does.Not.Contain("Gateway"));
        Assert.That(machine.Run("kubectl -n ingress logs daemonset/traefik"), Does.Not.Contain("forbidden"));
        machine.Run("keelson uninstall");
    }

    private static string Fetch(string scheme, string host) =>
        $"curl -fsS -m 5 --connect-to ::10.0.0.1: --proto-default {scheme} {host} | grep nginx";
}
