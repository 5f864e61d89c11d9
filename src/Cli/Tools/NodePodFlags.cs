using System.CommandLine;
using Keelson.Cli.ControlPlane;

namespace Keelson.Cli.Tools;

/// <summary>What the pods of a node get of its machine. The names are those of the kubelet's settings.</summary>
internal sealed class NodePodFlags
{
    private readonly Option<string> _logs = RoleOptions.Text(
        "--pod-logs-dir", "", "The directory for logs of containers; otherwise /var/log/pods, if this runs as root.");

    private readonly Option<string> _resolver = RoleOptions.Text(
        "--resolv-conf", "", "The file with the name servers that pods get; otherwise the machine's.");

    private readonly Option<string> _sysctls = RoleOptions.Text(
        "--allowed-unsafe-sysctls", "", "Further kernel settings that pods may set: kernel.msg*,net.core.somaxconn");

    public void AddTo(Command command)
    {
        foreach (Option option in (Option[])[_logs, _resolver, _sysctls])
        {
            command.Add(option);
        }
    }

    public MachineNodeOptions Read(ParseResult flags, MachineNodeOptions options) => options with
    {
        LogDirectory = flags.GetRequiredValue(_logs),
        ResolverFile = flags.GetRequiredValue(_resolver),
        AllowedUnsafeSysctls = flags.GetRequiredValue(_sysctls).Split(',', StringSplitOptions.RemoveEmptyEntries),
    };
}
