namespace Keelson.Cel.Syntax;

internal static class ReservedWords
{
    public static bool Contains(string name) => name is "true" or "false" or "null" or "in" or "as" or "break"
        or "const" or "continue" or "else" or "for" or "function" or "if" or "import" or "let" or "loop" or "package"
        or "namespace" or "return" or "var" or "void" or "while";
}
