namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>The fields of Kubernetes 1.35 and 1.36, as a process in a container sees them.</summary>
public sealed partial class ContainerNodeTests
{
    [Test]
    public async Task RestartOfAll_RunsTheInitContainerAgain_WhoseFileGivesAVariable()
    {
        await _cluster.RunAsync(Node, "relay", Container(
            "echo $ROUND $(hostname); [ $ROUND = 2 ] || exit 42",
            ",'restartPolicy':'Never','restartPolicyRules':[{'action':'RestartAllContainers',"
            + "'exitCodes':{'operator':'In',"
            + "'values':[42]}}],'env':[{'name':'ROUND','valueFrom':{'fileKeyRef':{'volumeName':'v','path':'env',"
            + "'key':'N'}}}]",
            "Never")
            + $",'hostnameOverride':'own.example','volumes':[{{'name':'v'}}],'initContainers':[{{'name':'setup',"
            + $"'image':'{TestContainerd.Image}',"
            + "'volumeMounts':[{'name':'v','mountPath':'/v'}],"
            + @"'command':['sh','-c','echo >>/v/runs; echo N=\\\u0027$(wc -l </v/runs)\\\u0027 >/v/env']}]");

        await _cluster.UntilAsync("relay", static pod => pod?.Status.Phase == "Succeeded");
        Assert.That(await _cluster.ReadLogAsync("relay", ""), Is.EqualTo("2 own.example\n"));
    }

    [Test]
    public async Task ImageVolume_IsMounted_OrThePodSaysThatTheRuntimeIsTooOld()
    {
        await _cluster.RunAsync(Node, "reader", Container(
            "ls /model/bin/sh; touch /model/x", ",'volumeMounts':[{'name':'v','mountPath':'/model'}]", "Never")
            + $",'volumes':[{{'name':'v','image':{{'reference':'{TestContainerd.Image}'}}}}]");

        Pod ended = (await _cluster.UntilAsync("reader", static pod => pod?.Status.Phase == "Failed"))!;
        if (_containerd.Release.StartsWith("1."))
        {
            Assert.That(ended.Status.Message, Does.Contain("needs containerd 2.1 or later"));
        }
        else
        {
            Assert.That(
                await _cluster.ReadLogAsync("reader", ""), Does.Contain("/model/bin/sh").And.Contain("Read-only"));
        }
    }
}
