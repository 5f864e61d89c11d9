using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Keelson.Architecture.Rules;

/// <summary>The product listens, dials and chooses proxies only through src/Base/Net.</summary>
internal static class NetworkRules
{
    private static readonly string[] Banned =
    [
        "TcpClient", "TcpListener", "HttpListener", "HttpClientHandler", "ClientWebSocket", "SocketTransportFactory",
        "SocketTransportOptions", "WebApplication", "AddHttpClient", "GetHostAddresses", "GetHostAddressesAsync",
        "ConnectCallback", "UseProxy", "DefaultProxy", "DualMode",
    ];

    private static readonly string[] NotTcp = ["AddressFamily.Unix", "SocketType.Dgram", "SocketType.Raw"];

    public static IEnumerable<RuleViolation> All(SourceFile file) =>
        from node in IsCovered(file.Path) ? file.Root.DescendantNodes() : []
        let advice = AdviceFor(node)
        where advice is not null
        select file.ViolationAt("network", file.LineOf(node), $"{node}".Split('\n')[0], advice);

    private static bool IsCovered(string path) => path.StartsWith("src/", StringComparison.Ordinal)
        && !path.StartsWith("src/Base/Net/", StringComparison.Ordinal);

    private static string? AdviceFor(SyntaxNode node) => node switch
    {
        IdentifierNameSyntax name when Banned.Contains(name.Identifier.Text) =>
            "use Listeners, TcpDialer, HostAddresses or HttpDialing",
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "ForAddress" } }
            when !Has(node, "HttpHandler") => "give the channel an HttpHandler",
        BaseObjectCreationExpressionSyntax creation => AdviceForNew(creation),
        _ => null,
    };

    private static string? AdviceForNew(BaseObjectCreationExpressionSyntax creation) =>
        $"{TypeOf(creation)}".TrimEnd('?').Split('.')[^1] switch
        {
            "Socket" when !NotTcp.Any(kind => Has(creation, kind)) => "use Listeners or TcpDialer",
            "HttpClient" when creation.ArgumentList is not { Arguments.Count: > 0 } => "give it a SocketsHttpHandler",
            "SocketsHttpHandler" when creation.Parent is not MemberAccessExpressionSyntax next
                || !Has(next.Name, "Dial") => "call one of HttpDialing's methods on it",
            _ => null,
        };

    /// <summary>The type of a bare <c>new()</c> is that of the declaration whose value it is.</summary>
    private static TypeSyntax? TypeOf(BaseObjectCreationExpressionSyntax creation) => creation switch
    {
        ObjectCreationExpressionSyntax named => named.Type,
        { Parent: EqualsValueClauseSyntax or ArrowExpressionClauseSyntax or ReturnStatementSyntax } => creation
            .Ancestors().Select(static outer => outer switch
            {
                VariableDeclarationSyntax variable => variable.Type,
                PropertyDeclarationSyntax property => property.Type,
                LocalFunctionStatementSyntax function => function.ReturnType,
                MethodDeclarationSyntax method => method.ReturnType,
                _ => null,
            }).FirstOrDefault(static type => type is not null),
        _ => null,
    };

    private static bool Has(SyntaxNode node, string text) => $"{node}".Contains(text, StringComparison.Ordinal);
}
