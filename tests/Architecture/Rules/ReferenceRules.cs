namespace Keelson.Architecture.Rules;

/// <summary>Allowed references between projects; they only point down (docs/ARCHITECTURE.md).</summary>
internal static class ReferenceRules
{
    private static readonly Dictionary<string, string[]> AllowedByProject = new(StringComparer.Ordinal)
    {
        ["Base"] = [],
        ["Raft"] = ["Base"],
        ["Store"] = ["Base"],
        ["Extensions"] = ["Base", "Store"],
        ["Caching"] = ["Store"],
        ["SignalR"] = ["Store"],
        ["Remote"] = ["Store"],
        ["S3"] = ["Store"],
        ["Rpc"] = ["Base"],
        ["Etcd"] = ["Base", "Rpc"],
        ["StoreServer"] = ["Base", "Raft", "Store", "Rpc", "Etcd"],
        ["EtcdServer"] = ["StoreServer"],
        ["Cluster"] = ["Base", "Remote", "Store", "StoreServer"],
        ["Objects"] = ["Base"],
        ["Cel"] = ["Base", "Objects"],
        ["Validation"] = ["Base", "Objects", "Cel"],
        ["Client"] = ["Base", "Objects", "Rpc"],
        ["ApiServer"] = ["Base", "Objects", "Cel", "Validation", "Client", "Rpc", "Etcd"],
        ["Controllers"] = ["Base", "Client", "Objects"],
        ["Scheduler"] = ["Base", "Cel", "Client", "Objects"],
        ["Network"] = ["Base", "Objects"],
        ["NodeAgent"] = ["Base", "Client", "Network", "Objects", "Rpc"],
        ["Hosting"] =
        [
            "Base", "Raft", "Store", "Rpc", "Etcd", "StoreServer", "Objects", "Validation", "Client", "ApiServer",
            "Controllers", "Scheduler", "Network", "NodeAgent",
        ],
        ["Machines"] = ["EtcdServer", "Hosting"],
        ["Operators"] = ["Client"],
        ["Testing"] = ["Client", "Cluster", "Hosting"],
        ["Dashboard"] = ["Base", "Client", "Objects", "Rpc"],
        ["Tools"] = ["Cluster", "Machines", "S3"],
        ["Cli"] = ["Dashboard", "Hosting", "Tools"],
        ["StoreProgram"] = ["Cli"],
    };

    // Samples may only use published packages, like any other program.
    private static readonly string[] Published =
        [
            "Keelson.Base", "Keelson.Store", "Keelson.Extensions", "Keelson.Cluster", "Keelson.Client",
            "Keelson.Objects", "Keelson.Operators", "Keelson.Remote", "Keelson.S3", "Keelson.Testing",
            "Keelson.Caching", "Keelson.SignalR",
        ];

    private static readonly string[] PackageFree = ["Keelson.Base", "Keelson.Raft", "Keelson.Store", "Keelson.Objects"];

    public static IEnumerable<RuleViolation> Check(ProjectFile project)
    {
        if (project.Folder.StartsWith("src/", StringComparison.Ordinal))
        {
            return CheckProduct(project).Concat(CheckPackages(project));
        }

        return project.Folder.StartsWith("samples/", StringComparison.Ordinal)
            ? project.References.Where(name => !Published.Contains(name) && project.Name != $"{name}.Tests")
                .Select(name => ViolationOf(project, name, "a sample references published packages only"))
            : [];
    }

    private static IEnumerable<RuleViolation> CheckProduct(ProjectFile project)
    {
        string word = project.Folder["src/".Length..];
        if (project.Name != $"Keelson.{word}")
        {
            return [ViolationOf(project, project.Name, $"the project in {project.Folder} is named Keelson.{word}")];
        }

        if (!AllowedByProject.TryGetValue(word, out string[]? allowed))
        {
            return
            [
                ViolationOf(project, project.Name,
                    "a new project under src/ needs a decision record and a row in ReferenceRules.cs"),
            ];
        }

        string list = allowed.Length == 0 ? "nothing" : string.Join(", ", allowed);
        string advice = $"{project.Name} may reference {list}; move the code or invert the call";
        return project.References.Where(name => !allowed.Any(part => name == $"Keelson.{part}"))
            .Select(name => ViolationOf(project, name, advice));
    }

    private static IEnumerable<RuleViolation> CheckPackages(ProjectFile project) =>
        PackageFree.Contains(project.Name)
            ? project.Packages.Select(name => ViolationOf(project, name, "a core references no package"))
            : [];

    private static RuleViolation ViolationOf(ProjectFile project, string subject, string advice) =>
        new("reference", project.Path, 1, subject) { Advice = advice };
}
