namespace Keelson.Client.Yaml;

/// <summary>A scalar has no children. The children of a sequence have empty names.</summary>
internal sealed record YamlNode<TScalar>(
    TScalar? Scalar, List<(string Name, YamlNode<TScalar> Value)>? Children, bool IsMapping, int Line);
